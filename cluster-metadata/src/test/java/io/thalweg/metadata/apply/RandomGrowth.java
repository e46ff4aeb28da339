package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import java.util.List;
import java.util.Random;

/** Rare changes of the marks of topics. {@link TopicGrowthTest} covers the other changes. */
final class RandomGrowth {
    private final Random random;

    RandomGrowth(long seed) {
        random = new Random(seed * 41);
    }

    boolean isDue(ClusterImage image) {
        return !image.topics().isEmpty() && random.nextInt(100) == 0;
    }

    Command next(ClusterImage image) {
        List<Topic> topics = List.copyOf(image.topics());
        Topic topic = topics.get(random.nextInt(topics.size()));
        return new Command.ChangeGrowth(topic.id(), new GrowthChange.Mark(random.nextBoolean()));
    }
}
