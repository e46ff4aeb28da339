package io.thalweg.system.chaos.cluster;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The fencings and demotions since this object was created. Reads the logs, because polling would miss short ones. */
public final class Sanctions {
    private static final Pattern LINE = Pattern.compile("(Fenced|Demoted) broker \\d+ ");

    private final BrokerSet brokers;
    private final List<String> earlier;

    public Sanctions(BrokerSet brokers) {
        this.brokers = brokers;
        this.earlier = logged().toList();
    }

    /** Returns the log lines about all brokers but these. */
    public List<String> except(List<Integer> ids) {
        return logged().filter(line -> !earlier.contains(line))
                .filter(line -> ids.stream().noneMatch(id -> line.contains("ed broker " + id + " ")))
                .sorted()
                .toList();
    }

    private Stream<String> logged() {
        return brokers.all().stream().flatMap(BrokerProcess::logLines).filter(LINE.asPredicate());
    }
}
