/** A secured cluster on loopback, and callers that speak to it without the SDK. Imported by the tests of doors. */
@NullMarked
package io.thalweg.system.doors.rig;

import org.jspecify.annotations.NullMarked;
