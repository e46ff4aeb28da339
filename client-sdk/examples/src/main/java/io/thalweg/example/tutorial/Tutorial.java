package io.thalweg.example.tutorial;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.serde.json.JsonSerde;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The steps of docs/tutorial.md, one method each. It needs a new cluster of three brokers, and kills one of them. */
public final class Tutorial {
    private final ThalwegClient client;
    private final Producer<String, Employee> employees;
    private final Producer<Long, Product> products;
    private final Set<RecordId> acknowledged = new LinkedHashSet<>();

    private final Group hr = new Group("hr", "employees");
    private final Group shop = new Group("shop", "products");
    private final Group audit = new Group("audit", "employees", "products");

    private Tutorial(ThalwegClient client) {
        this.client = client;
        employees =
                client.producer(Serdes.string(), JsonSerde.of(Employee.class)).build();
        products = client.producer(Serdes.longs(), JsonSerde.of(Product.class)).build();
    }

    /** @param args the broker addresses, then a command that kills the broker whose id is appended to it */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 2) {
            System.err.println("usage: Tutorial BOOTSTRAP KILL_COMMAND...; deploy/tutorial.sh supplies both");
            System.exit(2);
        }
        String bootstrap = args[0];
        try (ThalwegClient client = ThalwegClient.connect(bootstrap)) {
            new Tutorial(client).run(List.of(args).subList(1, args.length));
        }
    }

    private void run(List<String> killCommand) throws IOException, InterruptedException {
        try (hr;
                shop;
                audit) {
            createTopics();
            writeWithKeys();
            writeWithoutKeys();
            readInGroups();
            addMember();
            killBroker(killCommand);
        }
    }

    private void createTopics() {
        System.out.println("1. Create the topics");
        for (String topic : List.of("employees", "products")) {
            client.admin()
                    .createTopic(NewTopic.named(topic).partitions(3).replicas(3))
                    .join();
            List<PartitionDescription> partitions = partitionsOf(topic);
            int replicas = partitions.get(0).replicas().size();
            System.out.println(topic + ": " + partitions.size() + " partitions, " + replicas + " replicas each");
        }
    }

    private void writeWithKeys() {
        System.out.println("\n2. Write records with keys");
        write(employees, "employees", "ada", new Employee("Ada", "research"));
        write(employees, "employees", "grace", new Employee("Grace", "sales"));
        write(employees, "employees", "ada", new Employee("Ada", "management"));
        write(products, "products", 1001L, new Product("desk", 24900));
        write(products, "products", 1003L, new Product("chair", 8900));
        write(products, "products", 1001L, new Product("desk", 19900));
    }

    private <K, V> void write(Producer<K, V> producer, String topic, K key, V value) {
        RecordMetadata stored = producer.sendAndWait(ProducerRecord.of(topic, key, value));
        remember(stored);
        System.out.println(
                topic + " key " + key + " -> partition " + stored.partition() + ", offset " + stored.offset());
    }

    private void writeWithoutKeys() {
        System.out.println("\n3. Write records without keys");
        int[] counts = new int[3];
        for (int i = 0; i < 30; i++) {
            Product sample = new Product("sample " + i, 0);
            RecordMetadata stored = products.sendAndWait(ProducerRecord.of("products", null, sample));
            counts[stored.partition()]++;
            remember(stored);
        }
        System.out.println("records per partition: " + Arrays.toString(counts));
    }

    private void readInGroups() throws InterruptedException {
        System.out.println("\n4. Read in three groups");
        hr.join(client.consumer(Serdes.string(), JsonSerde.of(Employee.class)));
        shop.join(client.consumer(Serdes.longs(), JsonSerde.of(Product.class)));
        audit.join(client.consumer(Serdes.bytes(), Serdes.string()));
        awaitAllRead();
        System.out.println("hr received " + hr.valueOf(firstOf("employees")));
        System.out.println("shop received " + shop.valueOf(firstOf("products")));
        System.out.println("audit received " + audit.valueOf(firstOf("employees")));
    }

    private void addMember() throws InterruptedException {
        System.out.println("\n5. Add a second member");
        audit.awaitBalanced(6);
        audit.join(client.consumer(Serdes.bytes(), Serdes.string()));
        audit.awaitBalanced(6);
        writeMore(100);
        awaitAllRead();
    }

    private void killBroker(List<String> killCommand) throws IOException, InterruptedException {
        System.out.println("\n6. Kill a broker");
        int leader = partitionsOf("employees").get(0).leader();
        List<String> command = new ArrayList<>(killCommand);
        command.add(String.valueOf(leader));
        Process kill = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (kill.waitFor() != 0) {
            throw new IOException("the command " + command + " failed");
        }
        System.out.println("killed broker " + leader + ", the leader of partition 0 of employees");
        writeMore(100);
        PartitionDescription partition = partitionsOf("employees").get(0);
        if (partition.leader() == leader) {
            throw new IllegalStateException("broker " + leader + " is still the leader after " + command);
        }
        System.out.println("the new leader is broker " + partition.leader() + ", with "
                + partition.inSync().size() + " replicas in sync");
        awaitAllRead();
    }

    /** Sends without waiting, so that the producers can build batches, and then waits for all acknowledgements. */
    private void writeMore(int count) {
        List<CompletableFuture<RecordMetadata>> sends = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            sends.add(employees.send("employees", "intern-" + i, new Employee("Intern " + i, "support")));
            sends.add(products.send("products", 2000 + i, new Product("cable " + i, 500)));
        }
        sends.forEach(send -> remember(send.join()));
        System.out.println("wrote " + count + " more records to each topic");
    }

    private void awaitAllRead() throws InterruptedException {
        for (Group group : List.of(hr, shop, audit)) {
            group.awaitAll(acknowledged);
        }
    }

    private void remember(RecordMetadata stored) {
        acknowledged.add(new RecordId(stored.topic(), stored.partition(), stored.offset()));
    }

    private RecordId firstOf(String topic) {
        return acknowledged.stream()
                .filter(id -> id.topic().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    private List<PartitionDescription> partitionsOf(String topic) {
        return client.admin().describeTopic(topic).join().partitions();
    }
}
