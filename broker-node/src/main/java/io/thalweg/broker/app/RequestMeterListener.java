package io.thalweg.broker.app;

import io.thalweg.broker.metrics.RequestMeters;
import io.thalweg.broker.metrics.named.TopicTraffic;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.statistics.TopicCounters;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;

/** Connects the services to their meters. */
record RequestMeterListener(RequestMeters meters, TopicTraffic topics, TopicCounters counters)
        implements RequestListener {

    @Override
    public void onCall(String method, long nanos) {
        meters.onCall(method, nanos);
    }

    @Override
    public void onError(ErrorReason reason) {
        meters.onError(StatusMapper.name(reason));
    }

    @Override
    public void onAppended(TopicId topic, int records, int bytes, long nanos) {
        meters.onAppended(records, bytes, nanos);
        topics.onAppended(topic, records, bytes);
        counters.onAppended(topic, records, bytes);
    }

    @Override
    public void onFetched(TopicId topic, int records, int bytes) {
        meters.onFetched(records, bytes);
        topics.onFetched(topic, records, bytes);
        counters.onFetched(topic, records, bytes);
    }

    @Override
    public void onConverted(int records, boolean forKafka) {
        meters.onConverted(records, forKafka);
    }
}
