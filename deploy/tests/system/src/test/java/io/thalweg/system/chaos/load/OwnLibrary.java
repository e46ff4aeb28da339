package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import java.time.Duration;

/** Thalweg's client; what is started is spread over two of them. */
public record OwnLibrary(ThalwegClient one, ThalwegClient other, Topic topic, Recorder recorder)
        implements ClientLibrary {
    @Override
    public Runnable writer(int id, Duration delivery) {
        return Writer.start(id <= 2 ? one : other, id, topic, recorder, delivery)::end;
    }

    @Override
    public Runnable reader(int id) {
        return Reader.start(inTurn(id), "reader-" + id, topic, recorder);
    }

    @Override
    public Runnable endProbe() {
        return EndProbe.start(other, topic, recorder);
    }

    @Override
    public Runnable member(int id, GroupRecorder group) {
        return Member.start(inTurn(id), "member-" + id, topic, recorder, group)::end;
    }

    @Override
    public TransactionLibrary transactions() {
        return new OwnTransactions(one, other, recorder);
    }

    private ThalwegClient inTurn(int id) {
        return id % 2 == 1 ? one : other;
    }
}
