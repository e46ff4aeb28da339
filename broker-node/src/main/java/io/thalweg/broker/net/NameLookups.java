package io.thalweg.broker.net;

import java.security.Security;

/**
 * How long this process believes the address of a name. A broker that comes back under its name with a new address, as
 * a pod does, is dialled there once the old address is forgotten; by default that takes the virtual machine half a
 * minute, and as long again in gRPC.
 */
public final class NameLookups {

    private static final String SECONDS = "1";
    private static final String KNOWN = "networkaddress.cache.ttl";
    private static final String UNKNOWN = "networkaddress.cache.negative.ttl";
    private static final String UNKNOWN_DEFAULT = "10";

    private NameLookups() {}

    /**
     * Looks names up anew after a second. Before the first lookup of the process; where an operator has set another
     * time, that counts.
     */
    public static void forgetSoon() {
        if (Security.getProperty(KNOWN) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(KNOWN, SECONDS);
        }
        if (UNKNOWN_DEFAULT.equals(Security.getProperty(UNKNOWN))) {
            Security.setProperty(UNKNOWN, SECONDS);
        }
        if (System.getProperty(KNOWN) == null) {
            System.setProperty(KNOWN, SECONDS);
        }
    }
}
