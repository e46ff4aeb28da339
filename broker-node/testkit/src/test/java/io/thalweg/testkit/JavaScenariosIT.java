package io.thalweg.testkit;

import java.nio.file.Path;
import java.util.List;

/** Runs the client contract against the Java client, or against the command in {@code -Dcontract.driver}. */
final class JavaScenariosIT extends ClientScenarios {
    @Override
    List<String> driverCommand() {
        String other = System.getProperty("contract.driver");
        if (other != null) {
            return List.of(other.trim().split(" +"));
        }
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                JavaDriver.class.getName());
    }
}
