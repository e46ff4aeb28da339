package io.thalweg.broker.net.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers the first request of a connection and closes it. The body of a request is dropped as it comes, unless it is
 * for the console and there is room for it.
 */
final class OneRequest extends SimpleChannelInboundHandler<HttpObject> {
    /** Such an answer is always sent: it may tell of a change that was made. */
    private static final int SMALL_BYTES = 16 << 10;

    /** In {@code User-Agent} or {@code Accept}. */
    private static final Pattern SCRAPER = Pattern.compile("(?i)prometheus|openmetrics|version=0\\.0\\.4|kube-probe");

    private static final Answer UNKNOWN_HOST = Answer.text(
            403, "UNKNOWN_HOST: use the broker's IP address or advertised name, or add this name to console.hosts\n");

    private final Map<String, Page> pages;
    private final Executor writer;
    private final ConsoleHost console;
    private final AllowedHosts hosts;
    private final boolean encrypted;
    private @Nullable HttpRequest request;
    private ByteBuffer body = ByteBuffer.allocate(0);
    private @Nullable Answer refusal;
    private boolean answered;

    /** @param writer makes the pages that take time; may refuse */
    OneRequest(Map<String, Page> pages, Executor writer, ConsoleHost console, AllowedHosts hosts, boolean encrypted) {
        this.pages = pages;
        this.writer = writer;
        this.console = console;
        this.hosts = hosts;
        this.encrypted = encrypted;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message instanceof HttpRequest first && request == null) {
            request = first;
            refusal = admit(context, first);
        }
        if (answered || request == null) {
            return;
        }
        if (message instanceof HttpContent part && part.content().readableBytes() <= body.remaining()) {
            body.put(part.content().nioBuffer());
        }
        if (message instanceof LastHttpContent || message.decoderResult().isFailure()) {
            answered = true;
            answer(context, request);
        }
    }

    /**
     * Scrapers use whatever name their operator chose. A web page can forge the other headers, but cannot keep its
     * browser from sending {@code Accept-Language}.
     */
    private static boolean isScraper(HttpHeaders headers) {
        String signs = headers.get(HttpHeaderNames.USER_AGENT, "") + " " + headers.get(HttpHeaderNames.ACCEPT, "");
        return !headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
                && SCRAPER.matcher(signs).find();
    }

    /** Makes room for the body, or returns the refusal. */
    private @Nullable Answer admit(ChannelHandlerContext context, HttpRequest head) {
        if (head.decoderResult().isFailure()) {
            return Answer.text(400, "not an HTTP request\n");
        }
        if (!ConsoleHost.serves(path(head.uri()))) {
            // A request without the header is not from a browser. The console checks its own requests.
            return encrypted
                            || isScraper(head.headers())
                            || head.headers().getAll(HttpHeaderNames.HOST).stream()
                                    .allMatch(hosts::isOwnOrPrivate)
                    ? null
                    : UNKNOWN_HOST;
        }
        if (HttpUtil.isTransferEncodingChunked(head)) {
            return Answer.text(411, "a request needs a Content-Length\n");
        }
        long length = HttpUtil.getContentLength(head, 0L);
        if (length > ConsoleHost.MOST_BODY_BYTES) {
            return Answer.text(413, "the request body exceeds the limit of 1 MiB\n");
        }
        if (!console.reserve(context.channel(), (int) length)) {
            return Responses.BUSY;
        }
        body = ByteBuffer.allocate((int) length);
        return null;
    }

    private void answer(ChannelHandlerContext context, HttpRequest head) {
        String path = path(head.uri());
        Page page = page(path);
        if (refusal != null) {
            Responses.send(context.channel(), refusal);
        } else if (ConsoleHost.serves(path)) {
            askConsole(context, head, path);
        } else if (page == null) {
            Responses.send(context.channel(), Answer.text(404, "no such page\n"));
        } else {
            page.serve(context.channel(), writer);
        }
    }

    private void askConsole(ChannelHandlerContext context, HttpRequest head, String path) {
        Map<String, String> headers = new HashMap<>();
        head.headers()
                .forEach(header -> headers.merge(
                        header.getKey().toLowerCase(Locale.ROOT),
                        header.getValue(),
                        (one, other) -> one + "," + other));
        InetAddress peer = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
        var whole = new WebConsole.Request(head.method().name(), path, headers, body.flip(), peer, encrypted);
        makeOn(console.threads(), context, () -> {
            Answer answer = console.console().answer(whole);
            int size = answer.body().remaining();
            return size <= SMALL_BYTES || console.reserve(context.channel(), size) ? answer : Responses.BUSY;
        });
    }

    private static void makeOn(Executor threads, ChannelHandlerContext context, Supplier<Answer> answer) {
        try {
            threads.execute(() -> {
                if (context.channel().isActive()) {
                    Responses.send(context.channel(), Responses.made(answer));
                }
            });
        } catch (RejectedExecutionException e) {
            Responses.send(context.channel(), Responses.BUSY);
        }
    }

    /** The page whose path the request's begins with, or null. */
    private @Nullable Page page(String path) {
        return pages.entrySet().stream()
                .filter(page -> path.startsWith(page.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private static String path(String uri) {
        try {
            String path = new URI(uri).getPath();
            return path == null ? "" : path;
        } catch (URISyntaxException e) {
            return "";
        }
    }

    /** A client that leaves, or that sends what is no HTTP, is no fault of this broker. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
