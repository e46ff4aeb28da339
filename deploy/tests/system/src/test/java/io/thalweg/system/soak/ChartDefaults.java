package io.thalweg.system.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The JVM options and the memory limit that the Helm chart gives a broker by default. */
record ChartDefaults(String javaOptions, long memoryLimitBytes) {
    static ChartDefaults read(Path home) throws IOException {
        String values = Files.readString(home.resolve("deploy/helm/thalweg/values.yaml"));
        String mebibytes = find(values, "^resources:\\n(?: .*\\n)*? +limits:.*memory: (\\d+)Mi");
        return new ChartDefaults(find(values, "^javaOptions: \"(.*)\""), Long.parseLong(mebibytes) << 20);
    }

    private static String find(String values, String regex) throws IOException {
        Matcher matcher = Pattern.compile(regex, Pattern.MULTILINE).matcher(values);
        if (!matcher.find()) {
            throw new IOException("Nothing in the chart's values.yaml matches " + regex);
        }
        return matcher.group(1);
    }
}
