package io.thalweg.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The calls of a browser's first pages, so that the class archive has what they need. */
final class ConsoleTraining {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final List<String> CALLS = List.of(
            "ConsoleService/DescribeSession",
            "ConsoleService/CheckHealth",
            "ConsoleService/ListTopics",
            "AdminService/DescribeCluster",
            "AdminService/DescribeVoters",
            "AdminService/ListReassignments",
            "StatisticsService/DescribeStatistics",
            "StatisticsService/DescribeTopicUsage",
            "StatisticsService/DescribeLag");

    private ConsoleTraining() {}

    /** Makes them at a broker on loopback. The answers do not matter. */
    static void visit(int httpPort) {
        for (String call : CALLS) {
            String request = "POST /console/api/" + call + " HTTP/1.1\r\nHost: localhost\r\n"
                    + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
            try (var socket = new Socket(InetAddress.getByName("127.0.0.1"), httpPort)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // The archive lacks some classes then, and serves all the same.
                return;
            }
        }
    }
}
