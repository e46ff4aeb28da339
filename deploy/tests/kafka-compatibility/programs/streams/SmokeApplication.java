import java.util.UUID;
import org.apache.kafka.streams.tests.RelationalSmokeTest;

/** The application of Kafka's smoke test. Its own main method would make each instance an application by itself. */
public final class SmokeApplication {
    public static void main(String[] arguments) throws InterruptedException {
        String bootstrap = arguments[0];
        String stateFolder = arguments[1];
        RelationalSmokeTest.App.startSync(
                bootstrap, "smoke", UUID.randomUUID().toString(), "at_least_once", "classic", stateFolder);
    }
}
