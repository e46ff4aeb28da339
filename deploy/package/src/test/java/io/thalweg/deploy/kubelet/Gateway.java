package io.thalweg.deploy.kubelet;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.Security;

/** Passes TLS on by the name in the client's hello. Arguments: port, then for each route name, host and port. */
public final class Gateway {
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int CONNECT_MILLIS = 5_000;

    private Gateway() {}

    public static void main(String[] args) throws IOException {
        // A real gateway watches the endpoints of its Services.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        try (ServerSocket server = new ServerSocket(Integer.parseInt(args[0]))) {
            while (true) {
                Socket client = server.accept();
                new Thread(() -> route(client, args)).start();
            }
        }
    }

    private static void route(Socket client, String[] routes) {
        try (client;
                Socket broker = new Socket()) {
            byte[] header = new byte[RECORD_HEADER_BYTES];
            new DataInputStream(client.getInputStream()).readFully(header);
            byte[] hello =
                    client.getInputStream().readNBytes(ByteBuffer.wrap(header).getChar(3));
            broker.connect(backend(new String(hello, StandardCharsets.ISO_8859_1), routes), CONNECT_MILLIS);
            broker.getOutputStream().write(header);
            broker.getOutputStream().write(hello);
            new Thread(() -> copy(client, broker)).start();
            copy(broker, client);
        } catch (IOException e) {
            System.out.println("not routed: " + e);
        }
    }

    private static InetSocketAddress backend(String hello, String[] routes) throws IOException {
        for (int i = 1; i < routes.length; i += 3) {
            if (hello.contains(routes[i])) {
                return new InetSocketAddress(routes[i + 1], Integer.parseInt(routes[i + 2]));
            }
        }
        throw new IOException("the hello has no name of a route");
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            System.out.println("ended: " + e);
        }
    }
}
