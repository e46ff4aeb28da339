package io.thalweg.broker.rpc.rest;

import io.grpc.MethodDescriptor;
import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The arguments of an authenticated request, and its access to the service. Invalid arguments throw. */
final class RestCall {
    /** A web page cannot send these types to another site without a CORS preflight, which this port never grants. */
    private static final Pattern JSON_TYPE =
            Pattern.compile("(?i)application/((vnd\\.schemaregistry(\\.v1)?\\+)?json|octet-stream)\\s*(;[^,]*)?");

    private static final Pattern NUMBER = Pattern.compile("-1|\\d{1,10}");

    /** Calls {@code SchemaService} as the user of the request. */
    interface Service {
        <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request);
    }

    private final RestRequest request;
    private final Service service;
    private final Map<String, String> variables;
    private final Map<String, String> parameters = new HashMap<>();
    private long reservedBytes;

    /** @param variables the decoded path segments, by their names in the route */
    RestCall(RestRequest request, Map<String, String> variables, String query, Service service) {
        this.request = request;
        this.variables = variables;
        this.service = service;
        for (String parameter : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            parameters.putIfAbsent(decode(parts[0]), parts.length == 2 ? decode(parts[1]) : "");
        }
    }

    static String decode(String text) {
        return decode(text, StandardCharsets.UTF_8);
    }

    static String decode(String text, Charset charset) {
        try {
            return URLDecoder.decode(text, charset);
        } catch (IllegalArgumentException e) {
            throw new RestException(RestException.BAD_REQUEST, "The URL has an invalid escape. Write % as %25.");
        }
    }

    /** Returns null unless the text is an {@code int} of at least -1. */
    static @Nullable Integer parseNumber(String text) {
        return NUMBER.matcher(text).matches() && Long.parseLong(text) <= Integer.MAX_VALUE
                ? Integer.valueOf(text)
                : null;
    }

    <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q message) {
        return service.call(method, message);
    }

    /** Empty if the route has no subject. */
    String subject() {
        return variables.getOrDefault("SUBJECT", "");
    }

    /** Returns -1 for the latest version. Returns 0, which selects all versions, only if the route has no version. */
    int version() {
        String text = variables.get("VERSION");
        if (text == null) {
            return 0;
        }
        Integer version = parseNumber(text.equalsIgnoreCase("latest") ? "-1" : text);
        if (version == null || version == 0) {
            throw new RestException(
                    RestException.INVALID_VERSION, "'" + text + "' is not a version. Use 1 to 2147483647, or latest.");
        }
        return version;
    }

    int id() {
        String text = Objects.requireNonNull(variables.get("ID"));
        Integer id = parseNumber(text);
        if (id == null) {
            throw new RestException(RestException.SCHEMA_NOT_FOUND, "'" + text + "' is not a schema id.");
        }
        return id;
    }

    String guid() {
        return Objects.requireNonNull(variables.get("GUID"));
    }

    /** Older clients fail on a member that they do not know. */
    boolean acceptsNewMembers() {
        return Boolean.parseBoolean(request.header("confluent-accept-unknown-properties"));
    }

    /** Whether the client's message indexes count a descriptor's map entries. JavaScript's library hides them. */
    boolean countsMapEntries() {
        return !request.header("user-agent").startsWith("axios/");
    }

    /** Clients request all contexts with {@code :*:}, and the default context, the only one here, with {@code :.:}. */
    String subjectPrefix() {
        return parameter("subjectPrefix").replaceFirst("^:[*.]:", "");
    }

    boolean flag(String name) {
        return switch (parameter(name).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false", "" -> false;
            default -> throw invalidParameter(name, "true or false");
        };
    }

    /** Returns -1 for an absent parameter. */
    int number(String name) {
        Integer number = parseNumber(parameter(name).isEmpty() ? "-1" : parameter(name));
        if (number == null) {
            throw invalidParameter(name, "a whole number from -1 to 2147483647");
        }
        return number;
    }

    boolean serialized() {
        return switch (parameter("format").toLowerCase(Locale.ROOT)) {
            case "serialized" -> true;
            case "default", "" -> false;
            default -> throw invalidParameter("format", "serialized or absent");
        };
    }

    private String parameter(String name) {
        return parameters.getOrDefault(name, "");
    }

    private static RestException invalidParameter(String name, String allowed) {
        return new RestException(RestException.BAD_REQUEST, "The parameter " + name + " must be " + allowed + ".");
    }

    RestJson body() {
        if (!JSON_TYPE.matcher(request.header("content-type")).matches()) {
            throw new RestException(
                    RestException.WRONG_CONTENT_TYPE,
                    "Set Content-Type to application/json or " + RestResponse.CONTENT_TYPE + ".");
        }
        return RestJson.parseLenient(request.body());
    }

    /** Raises the memory reserved for the response to that size. */
    void reserve(long totalBytes) {
        if (!request.reserve().test(totalBytes - reservedBytes)) {
            throw RestException.overloaded();
        }
        reservedBytes = totalBytes;
    }
}
