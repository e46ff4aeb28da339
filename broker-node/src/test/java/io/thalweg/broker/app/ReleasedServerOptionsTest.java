package io.thalweg.broker.app;

import io.thalweg.broker.config.SettingsException;
import io.thalweg.harness.ReleasedList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Service units and manifests written for a release keep working: {@code thalweg server} accepts their options. */
final class ReleasedServerOptionsTest {
    private static final Pattern OPTION = Pattern.compile("^ +(--[a-z-]+(?: [A-Z=]+)?)", Pattern.MULTILINE);

    @Test
    void shouldAcceptEveryReleasedOption() throws IOException, SettingsException {
        List<String> accepted = new ArrayList<>();
        Matcher options = OPTION.matcher(CommandLine.USAGE);
        while (options.find()) {
            CommandLine.parse(List.of(options.group(1).split(" ")));
            accepted.add(options.group(1));
        }

        ReleasedList.assertKept("server-options", accepted);
    }
}
