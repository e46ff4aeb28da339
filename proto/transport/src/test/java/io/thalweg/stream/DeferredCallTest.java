package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DeferredCallTest {

    @Test
    void shouldReplayOperationsInOrderAndThenReportReadiness() {
        Fixture call = Fixture.started();
        call.request(2);
        call.sendMessage(1);
        assertThat(call.isReady()).isFalse();
        assertThat(call.events).isEmpty();

        call.connect();
        call.sendMessage(2);
        call.halfClose();

        assertThat(call.isReady()).isTrue();
        assertThat(call.events).containsExactly("start", "request 2", "send 1", "ready", "send 2", "half close");
    }

    @Test
    void shouldCloseOnceAndStartNothingWhenCancelledWhileWaiting() {
        Fixture call = Fixture.started();
        call.sendMessage(1);

        call.cancel("enough", null);
        call.fail(Status.UNAVAILABLE);
        call.connect();
        call.sendMessage(2);

        assertThat(call.events).containsExactly("abandoned", "close CANCELLED");
    }

    @Test
    void shouldLeaveClosingToTheDelegateOnceItHasStarted() {
        Fixture call = Fixture.started();
        call.connect();

        call.fail(Status.UNAVAILABLE);
        call.cancel("enough", null);

        assertThat(call.events).containsExactly("start", "ready", "cancel: enough");
    }

    @Test
    void shouldCancelTheDelegateWhenAQueuedOperationThrows() {
        Fixture call = Fixture.started();
        call.sendMessage(-1);
        call.sendMessage(1);

        call.connect();
        call.sendMessage(2);

        assertThat(call.events).containsExactly("start", "cancel: the call cannot be started");
    }

    @Test
    void shouldKeepTheOrderOfMessagesSentDuringTheReplay() {
        List<String> expected =
                IntStream.range(0, 500).mapToObj(i -> "send " + i).toList();
        for (int round = 0; round < 200; round++) {
            Fixture call = Fixture.started();
            IntStream.range(0, 100).forEach(call::sendMessage);

            CompletableFuture<Void> connected = CompletableFuture.runAsync(call::connect);
            IntStream.range(100, 500).forEach(call::sendMessage);
            connected.join();

            assertThat(call.events)
                    .filteredOn(event -> event.startsWith("send"))
                    .isEqualTo(expected);
        }
    }

    /** Records what reaches the delegate and the listener. */
    private static final class Fixture extends DeferredCall<Integer, Integer> {
        final List<String> events = Collections.synchronizedList(new ArrayList<>());
        private final Listener<Integer> recorder = new Listener<>() {
            @Override
            public void onReady() {
                events.add("ready");
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                events.add("close " + status.getCode());
            }
        };

        static Fixture started() {
            Fixture call = new Fixture();
            call.start(call.recorder, new Metadata());
            return call;
        }

        void connect() {
            proceed(new Delegate(events), recorder, new Metadata());
        }

        @Override
        protected void prepare(Listener<Integer> listener, Metadata headers) {}

        @Override
        protected void onAbandoned() {
            events.add("abandoned");
        }
    }

    private static final class Delegate extends ClientCall<Integer, Integer> {
        private final List<String> events;

        Delegate(List<String> events) {
            this.events = events;
        }

        @Override
        public void start(Listener<Integer> listener, Metadata headers) {
            events.add("start");
        }

        @Override
        public void request(int messages) {
            events.add("request " + messages);
        }

        @Override
        public void sendMessage(Integer message) {
            if (message < 0) {
                throw new IllegalArgumentException("cannot be serialized");
            }
            events.add("send " + message);
        }

        @Override
        public void halfClose() {
            events.add("half close");
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            events.add("cancel: " + message);
        }
    }
}
