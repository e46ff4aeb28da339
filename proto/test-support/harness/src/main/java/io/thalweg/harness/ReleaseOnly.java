package io.thalweg.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Moves a test from {@code .ci/run} to {@code .ci/release}. Not for tests that guard data or access. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("release")
public @interface ReleaseOnly {
    /** The reason why the test cannot run on every change. */
    String value();
}
