package io.thalweg.system.orders;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/** Stands for a payment service: it takes a moment, fails now and then, and refuses orders without an amount. */
final class Billing {
    record Order(long id, String customer, long cents) {}

    record Invoice(long order, String customer, long cents) {}

    static final class Refused extends Exception {
        Refused(Order order) {
            super("order " + order.id() + " has no amount");
        }
    }

    Invoice charge(Order order) throws Refused, IOException, InterruptedException {
        if (order.cents() <= 0) {
            throw new Refused(order);
        }
        Thread.sleep(2);
        if (ThreadLocalRandom.current().nextInt(100) == 0) {
            throw new IOException("the payment service is busy");
        }
        return new Invoice(order.id(), order.customer(), order.cents());
    }
}
