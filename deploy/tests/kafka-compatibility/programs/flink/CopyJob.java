import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies the values of a topic to another, at least once. A bounded job ends at the offsets that it first finds. */
public final class CopyJob {
    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String topic = arguments[1];
        String target = arguments[2];
        boolean bounded = arguments[3].equals("bounded");

        KafkaSourceBuilder<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics(topic)
                .setGroupId(topic)
                .setValueOnlyDeserializer(new SimpleStringSchema());
        KafkaSink<String> sink = KafkaSink.<String>builder()
                .setBootstrapServers(bootstrap)
                .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
                .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                        .setTopic(target)
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();

        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(2, onLoopback());
        if (bounded) {
            source.setBounded(OffsetsInitializer.latest());
        } else {
            flink.enableCheckpointing(1_000);
        }
        flink.fromSource(source.build(), WatermarkStrategy.noWatermarks(), topic).sinkTo(sink);
        flink.execute(topic);
    }

    private static Configuration onLoopback() {
        Configuration configuration = new Configuration();
        configuration.setString("jobmanager.bind-host", "127.0.0.1");
        configuration.setString("taskmanager.bind-host", "127.0.0.1");
        configuration.setString("rest.bind-address", "127.0.0.1");
        return configuration;
    }
}
