package org.springframework.samples;

import io.thalweg.spring.ThalwegListener;

/** A listener in the package of Spring's sample applications. */
public final class SampleVisits {
    @ThalwegListener(topics = "visits")
    void note(String visit) {}
}
