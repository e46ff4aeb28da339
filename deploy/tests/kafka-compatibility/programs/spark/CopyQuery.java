import org.apache.spark.sql.SparkSession;

/** A streaming query that copies a topic to another as PARTITION@OFFSET=VALUE. Source and sink have their defaults. */
public final class CopyQuery {
    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String source = arguments[1];
        String target = arguments[2];
        String checkpoints = arguments[3];
        SparkSession.builder()
                .getOrCreate()
                .readStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", bootstrap)
                .option("subscribe", source)
                .load()
                .selectExpr("concat(`partition`, '@', `offset`, '=', cast(value as string)) as value")
                .writeStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", bootstrap)
                .option("topic", target)
                .option("checkpointLocation", checkpoints)
                .start()
                .awaitTermination();
    }
}
