package io.thalweg.broker.app.registry;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.rest.OpenApi;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import tools.jackson.databind.JsonNode;

/** A client of the REST port that checks each response against the OpenAPI description. */
public record RecordsHttp(RawHttp http) {
    public RecordsHttp with(String header, String value) {
        return new RecordsHttp(http.with(header, value));
    }

    /** @param target below {@code /v1/} */
    public JsonNode post(String target, String body, int status) {
        return check(target, http.send("POST /v1/" + target, body), status);
    }

    public JsonNode get(String target, int status) {
        return check(target, http.send("GET /v1/" + target), status);
    }

    private static JsonNode check(String target, RawHttp.Reply reply, int status) {
        assertThat(reply.status()).as(reply::body).isEqualTo(status);
        assertThat(reply.head()).contains("Content-Type: application/json");
        assertThat(reply.head().contains("Retry-After: 1")).isEqualTo(status == 429 || status == 503);
        return OpenApi.check("/v1/" + target, status, reply.body());
    }

    public void fails(String target, String body, int status, String... words) {
        assertThat(post(target, body, status).toString()).contains(words);
    }

    /** Waits for jobs in the queue that has the topic's name. */
    public JsonNode take(String topic) {
        return poll(topic, 200).get("records");
    }

    private JsonNode poll(String topic, int status) {
        return post(
                "queues/" + topic + "/receive",
                "{'topics':['" + topic + "'],'waitMillis':20000,'maxRecords':9}",
                status);
    }

    /** Starts the first poll of a queue, and returns when that poll has created the queue. */
    public Future<JsonNode> startWaiting(String topic, int status) {
        var response = new FutureTask<>(() -> poll(topic, status));
        new Thread(response).start();
        soon(() -> post("queues/" + topic + "/receive", "{'topics':['" + topic + "'],'requireGroup':true}", 200));
        return response;
    }

    public static String accept(JsonNode job) {
        return "{'receipt':" + job.get("receipt") + ",'outcome':'accept'}";
    }
}
