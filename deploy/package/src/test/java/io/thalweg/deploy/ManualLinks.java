package io.thalweg.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the relative links of the Markdown pages in a package. */
final class ManualLinks {
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]+)");

    private ManualLinks() {}

    /** Returns each link whose target is missing or lies outside {@code root}, with its page. */
    static List<String> broken(Path root) throws IOException {
        List<String> broken = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                Matcher link = LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll(""));
                while (link.find()) {
                    Path target = page.resolveSibling(link.group(1)).normalize();
                    if (!target.startsWith(root) || !Files.exists(target)) {
                        broken.add(root.relativize(page) + " -> " + link.group(1));
                    }
                }
            }
        }
        return broken;
    }
}
