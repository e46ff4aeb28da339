package io.thalweg.cli.copy.command;

import io.thalweg.cli.copy.TopicChoice;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that choose topics. */
public final class TopicOptions {

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "include only these topics; * is a wildcard (default: all)")
    private List<String> included = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "NAME",
            split = ",",
            description = "exclude these topics; * is a wildcard")
    private List<String> excluded = new ArrayList<>();

    public TopicChoice choice() {
        return choice(false);
    }

    public TopicChoice choice(boolean onlyVisible) {
        return new TopicChoice(included, excluded, onlyVisible);
    }
}
