package io.thalweg.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Options that most commands have may stand before the command, too: {@code thalweg -b HOST:PORT cluster status}. They
 * are moved behind it, where each command checks its own.
 */
final class EarlyOptions {
    private static final Set<String> WITH_VALUE = Set.of(
            "-b",
            "--bootstrap",
            "--timeout",
            "-o",
            "--output",
            "--profile",
            "--tls-ca",
            "--tls-certificate",
            "--tls-key",
            "--token-file",
            "--user",
            "--password-file");

    private EarlyOptions() {}

    /** The arguments with what stands before the command, or between its two words, at their end. */
    static String[] behindCommand(String... args) {
        List<String> early = new ArrayList<>();
        List<String> rest = new ArrayList<>();
        int next = move(args, 0, early);
        if (next < args.length) {
            rest.add(args[next]);
            next = move(args, next + 1, early);
            rest.addAll(List.of(args).subList(next, args.length));
        }
        if (!rest.isEmpty()) {
            int end = rest.indexOf("--");
            rest.addAll(end < 0 ? rest.size() : end, early);
        }
        return rest.toArray(String[]::new);
    }

    /** Adds the options from there on to the early ones, and returns where something else begins. */
    private static int move(String[] args, int from, List<String> early) {
        int next = from;
        while (next < args.length && isEarly(args[next])) {
            boolean valueFollows = WITH_VALUE.contains(args[next]) && next + 1 < args.length;
            early.add(args[next++]);
            if (valueFollows) {
                early.add(args[next++]);
            }
        }
        return next;
    }

    private static boolean isEarly(String arg) {
        return WITH_VALUE.contains(arg)
                || arg.equals("--tls")
                || WITH_VALUE.stream().anyMatch(name -> arg.startsWith(name + "="))
                || arg.startsWith("-b") && arg.length() > 2
                || arg.startsWith("-o") && arg.length() > 2;
    }
}
