package io.thalweg.cli.local;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The base ports of the local clusters that exist on this machine, whose ports look free while their brokers are down.
 * A reservation is a symbolic link to the cluster's file, in a directory that all users and installations share. It
 * expires when that file is deleted. Reservations are advisory, so a failure to read or write one stops no cluster.
 */
record PortReservations(Path directory) {
    private static final String PREFIX = "thalweg-ports-";

    static PortReservations ofMachine() {
        return new PortReservations(Path.of(System.getProperty("java.io.tmpdir")));
    }

    void add(LocalLayout layout, LocalTopology topology) {
        try {
            Files.createSymbolicLink(link(topology), layout.clusterFile());
        } catch (IOException e) {
            // The link exists already, or the directory is read-only.
        }
    }

    void remove(LocalTopology topology) {
        delete(link(topology));
    }

    /** Whether a cluster has this base port. Deletes all expired reservations. */
    boolean contains(int basePort) {
        boolean reserved = false;
        try (var links = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path link : links) {
                if (isExpired(link)) {
                    delete(link);
                } else {
                    reserved |= link.getFileName().toString().startsWith(PREFIX + basePort + "-");
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Running clusters are still found by their ports.
        }
        return reserved;
    }

    /** A cluster in a directory that this user cannot access is assumed to exist. */
    private static boolean isExpired(Path link) {
        try {
            return Files.notExists(Files.readSymbolicLink(link));
        } catch (IOException e) {
            return Files.notExists(link);
        }
    }

    private static void delete(Path link) {
        try {
            Files.deleteIfExists(link);
        } catch (IOException e) {
            // The link belongs to another user.
        }
    }

    private Path link(LocalTopology topology) {
        return directory.resolve(PREFIX + topology.basePort() + "-" + topology.clusterId());
    }
}
