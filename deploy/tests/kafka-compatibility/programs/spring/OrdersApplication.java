import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;

/** Declares a topic, sends the values of its arguments, and prints what its listener, template and admin then see. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class OrdersApplication {
    private static final String TOPIC = "spring-orders";
    private static final long CREATE_TIME = 1_000;

    private final BlockingQueue<ConsumerRecord<String, String>> heard = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) {
        // Java's source launcher does not set it, and Spring looks this class up by name.
        Thread.currentThread().setContextClassLoader(OrdersApplication.class.getClassLoader());
        SpringApplication.run(OrdersApplication.class, arguments).close();
    }

    @Bean
    NewTopic topic(Environment settings) {
        return TopicBuilder.name(TOPIC)
                .partitions(settings.getRequiredProperty("partitions", Integer.class))
                .config("compression.type", settings.getRequiredProperty("compression"))
                .config("segment.ms", settings.getRequiredProperty("segment"))
                .config("message.timestamp.type", "LogAppendTime")
                .build();
    }

    @KafkaListener(topics = TOPIC, groupId = TOPIC)
    void listen(ConsumerRecord<String, String> record) {
        heard.add(record);
    }

    @Bean
    ApplicationRunner scenario(
            KafkaTemplate<String, String> template, ConsumerFactory<String, String> consumers, KafkaAdmin admin) {
        return arguments -> {
            for (String value : arguments.getNonOptionArgs()) {
                template.send(TOPIC, 0, CREATE_TIME, null, value).join();
                print("listener", heard.take());
            }
            template.setConsumerFactory(consumers);
            print("template", template.receive(TOPIC, 0, 0, Duration.ofMinutes(1)));
            // Throws if a declared setting is missing from the description of the existing topic.
            admin.initialize();
            printSettings(admin);
        };
    }

    private static void print(String reader, ConsumerRecord<String, String> record) {
        System.out.printf(
                "> %s %d=%s %s %d%n",
                reader, record.offset(), record.value(), record.timestampType(), record.timestamp());
    }

    private static void printSettings(KafkaAdmin spring) throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        try (Admin admin = Admin.create(spring.getConfigurationProperties())) {
            admin.describeConfigs(List.of(topic)).all().get().get(topic).entries().stream()
                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .map(entry -> "> setting " + entry.name() + "=" + entry.value())
                    .sorted()
                    .forEach(System.out::println);
        }
    }
}
