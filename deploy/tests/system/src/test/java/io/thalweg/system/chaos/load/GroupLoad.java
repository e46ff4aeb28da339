package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupMember;
import io.thalweg.system.chaos.history.GroupHistory;
import io.thalweg.system.chaos.history.GroupSight;
import io.thalweg.system.chaos.history.Sight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** A group that reads the topic; now and then one of its members leaves and another joins. */
public final class GroupLoad {
    static final String GROUP = "readers";

    private static final int MEMBERS = 3;
    private static final long ASK_MILLIS = 100;
    private static final int CHANGE_MILLIS = 8_000;

    private final ThalwegClient observer;
    private final ClientLibrary library;
    private final Random random;
    private final Recorder recorder;
    private final GroupRecorder group = new GroupRecorder();
    private final List<Runnable> members = new ArrayList<>();
    private final Worker changes;
    private final Worker questions;
    private int joined;

    private GroupLoad(ThalwegClient observer, ClientLibrary library, Random random, Recorder recorder) {
        this.observer = observer;
        this.library = library;
        this.random = random;
        this.recorder = recorder;
        for (int index = 0; index < MEMBERS; index++) {
            join();
        }
        this.changes = Worker.start(
                "group-changes",
                recorder,
                () -> CHANGE_MILLIS / 4 + random.nextInt(CHANGE_MILLIS),
                this::change,
                () -> members.forEach(Runnable::run));
        this.questions = Worker.start("group-questions", recorder, () -> ASK_MILLIS, this::ask, () -> {});
    }

    /** Starts the members; the observer asks what the coordinator says of them. */
    public static GroupLoad start(ThalwegClient observer, ClientLibrary library, Random random, Recorder recorder) {
        return new GroupLoad(observer, library, random, recorder);
    }

    private void join() {
        joined++;
        members.add(library.member(joined, group));
    }

    private void change() {
        members.remove(random.nextInt(members.size())).run();
        join();
    }

    private void ask() {
        long invoked = System.nanoTime();
        try {
            GroupDescription description = observer.admin().describeGroup(GROUP).join();
            group.sight(new GroupSight(invoked, System.nanoTime(), committed(description), owners(description)));
        } catch (CompletionException e) {
            ErrorReason reason = ThalwegException.from(e).reason();
            recorder.failure("group " + reason);
            if (reason == ErrorReason.GROUP_NOT_FOUND) {
                group.sight(new GroupSight(invoked, System.nanoTime(), Map.of(), Map.of()));
            }
        }
    }

    static Map<Integer, Long> committed(GroupDescription description) {
        return description.committed().entrySet().stream()
                .collect(Collectors.toMap(
                        offset -> offset.getKey().partition(),
                        offset -> offset.getValue().offset()));
    }

    private static Map<Integer, List<String>> owners(GroupDescription description) {
        Map<Integer, List<String>> owners = new HashMap<>();
        for (GroupMember member : description.members()) {
            member.owned()
                    .forEach(partition -> owners.computeIfAbsent(partition.partition(), first -> new ArrayList<>())
                            .add(member.memberId()));
        }
        return owners;
    }

    /** Waits until the members were given all these records, ends them, and tells what they did. */
    public GroupHistory end(List<Sight> log, Duration limit) throws InterruptedException {
        if (!group.awaitDelivered(log, limit)) {
            recorder.surprise("group", "not at the end of the log after " + limit);
        }
        changes.end();
        questions.end();
        return group.history(log);
    }
}
