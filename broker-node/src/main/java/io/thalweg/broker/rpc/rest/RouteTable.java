package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Every route of the API. A path segment in upper case is a variable. Immutable. */
final class RouteTable {
    /** @param handler returns the bytes of the response, or a value to be written as JSON */
    private record Route(String method, List<String> path, Function<RestCall, CompletableFuture<?>> handler) {
        /** Returns the variables, or null if the path is another. */
        @Nullable
        Map<String, String> match(List<String> segments) {
            if (segments.size() != path.size()) {
                return null;
            }
            Map<String, String> variables = new HashMap<>();
            for (int i = 0; i < path.size(); i++) {
                if (Character.isUpperCase(path.get(i).charAt(0))
                        && !segments.get(i).isEmpty()) {
                    variables.put(path.get(i), segments.get(i));
                } else if (!path.get(i).equals(segments.get(i))) {
                    return null;
                }
            }
            return variables;
        }
    }

    private final List<Route> routes = new ArrayList<>();

    RouteTable() {
        String version = "/subjects/SUBJECT/versions/VERSION";
        add("GET", "/", call -> CompletableFuture.completedFuture(Map.of()));
        add("GET", "/schemas", ListRoutes::schemas);
        add("GET", "/schemas/types", call -> CompletableFuture.completedFuture(List.of("AVRO", "JSON", "PROTOBUF")));
        add("GET", "/schemas/ids/ID", call -> SchemaRoutes.described(call, SchemaRoutes.byId(call)));
        add("GET", "/schemas/guids/GUID", call -> SchemaRoutes.described(call, SchemaRoutes.byGuid(call)));
        add("GET", "/schemas/ids/ID/schema", call -> SchemaRoutes.byId(call).thenApply(SchemaRoutes::text));
        add("GET", "/schemas/ids/ID/subjects", ListRoutes::subjectsOfId);
        add("GET", "/schemas/ids/ID/versions", ListRoutes::versionsOfId);
        add("GET", "/subjects", ListRoutes::subjects);
        add("POST", "/subjects/SUBJECT", SchemaRoutes::find);
        add("DELETE", "/subjects/SUBJECT", SchemaRoutes::delete);
        add("GET", "/subjects/SUBJECT/versions", ListRoutes::versions);
        add("POST", "/subjects/SUBJECT/versions", SchemaRoutes::register);
        add("GET", version, call -> SchemaRoutes.described(call, SchemaRoutes.byVersion(call)));
        add("DELETE", version, call -> SchemaRoutes.delete(call).thenApply(versions -> versions.get(0)));
        add("GET", version + "/schema", call -> SchemaRoutes.byVersion(call).thenApply(SchemaRoutes::text));
        add("GET", version + "/referencedby", ListRoutes::referencedBy);
        add("POST", "/compatibility/subjects/SUBJECT/versions", SchemaRoutes::check);
        add("POST", "/compatibility" + version, SchemaRoutes::check);
        addSetting("/config", SettingRoutes.COMPATIBILITY);
        addSetting("/mode", SettingRoutes.MODE);
    }

    private void addSetting(String global, SettingRoutes setting) {
        for (String path : List.of(global, global + "/SUBJECT")) {
            add("GET", path, setting::get);
            add("PUT", path, setting::put);
            add("DELETE", path, setting::delete);
        }
    }

    private void add(String method, String path, Function<RestCall, CompletableFuture<?>> handler) {
        routes.add(new Route(method, segments(path), handler));
    }

    /** Splits before it decodes, because a subject may contain a slash. A plus means a space only in a query. */
    private static List<String> segments(String path) {
        return Arrays.stream(path.split("/"))
                .dropWhile(String::isEmpty)
                .map(segment -> RestCall.decode(segment.replace("+", "%2B")))
                .toList();
    }

    /** Returns the body of the response. Throws, or fails with, a {@link RestException} for an invalid request. */
    CompletableFuture<ByteString> dispatch(RestRequest request, RestCall.Service service) {
        String[] target = request.target().split("\\?", 2);
        List<String> segments = segments(target[0]);
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        List<String> allowed = new ArrayList<>();
        for (Route route : routes) {
            Map<String, String> variables = route.match(segments);
            if (variables != null && route.method().equals(method)) {
                var call = new RestCall(request, variables, target.length == 2 ? target[1] : "", service);
                return route.handler().apply(call).thenApply(value -> {
                    ByteString body = value instanceof ByteString bytes ? bytes : RestJson.write(value);
                    call.reserve(body.size());
                    return body;
                });
            } else if (variables != null) {
                allowed.add(route.method());
            }
        }
        throw allowed.isEmpty()
                ? new RestException(RestException.UNKNOWN_ROUTE, "This registry has no route " + target[0] + ".")
                : new RestException(
                        RestException.WRONG_METHOD, "This route accepts " + String.join(", ", allowed) + ".");
    }
}
