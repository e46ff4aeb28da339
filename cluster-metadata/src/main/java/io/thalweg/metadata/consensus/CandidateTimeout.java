package io.thalweg.metadata.consensus;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Extends the time for which a candidate waits for votes, so that {@link Elections} can decide when to give up.
 * Also adds the {@link ElectionSlack} to the time for which a leader and its followers wait for each other.
 *
 * <p>Ratis 3.3 uses the election timeout both to detect a silent leader and to limit an election. A vote takes four
 * syncs, so with 300 ms syncs every vote would arrive too late. Ratis has no setting or hook for this, so this class
 * accesses two private fields. If an upgrade removes them, no voter starts. Thread-safe.
 */
final class CandidateTimeout implements DivisionProperties {
    static final long EXTENSION_MILLIS = 30_000;

    /** Ratis reads the minimum and then the maximum, and fails if the slack ends in between. */
    private static final ThreadLocal<Long> SLACK_OF_MINIMUM = ThreadLocal.withInitial(() -> 0L);

    private final DivisionProperties configured;
    private final DivisionInfo info;
    private final AtomicBoolean firstElection;
    private final ElectionSlack slack;

    private CandidateTimeout(RaftServer.Division division, AtomicBoolean firstElection, ElectionSlack slack) {
        this.slack = slack;
        this.configured = division.properties();
        this.info = division.getInfo();
        this.firstElection = firstElection;
    }

    /** Must be called before the server starts. */
    static CandidateTimeout install(RaftServer.Division division, ElectionSlack slack) {
        try {
            AtomicBoolean first =
                    (AtomicBoolean) field(division, "firstElectionSinceStartup").get(division);
            CandidateTimeout timeout = new CandidateTimeout(division, first, slack);
            field(division, "divisionProperties").set(division, timeout);
            return timeout;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(
                    "a voter must replace a final field of Apache Ratis: start Java with"
                            + " --enable-final-field-mutation=ALL-UNNAMED",
                    e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Apache Ratis is not supported: use the bundled one", e);
        }
    }

    private static Field field(RaftServer.Division division, String name) throws NoSuchFieldException {
        Field field = division.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Ends the short timeouts that Ratis uses after a start, which are not extended. */
    void endStartup() {
        firstElection.set(false);
    }

    @Override
    public TimeDuration minRpcTimeout() {
        // A leader derives its heartbeat interval from the minimum.
        long slackMillis = info.isFollower() && info.getLeaderId() != null ? slack.millis() : 0;
        SLACK_OF_MINIMUM.set(slackMillis);
        return extended(configured.minRpcTimeout(), slackMillis);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return extended(
                configured.maxRpcTimeout(), Math.max(SLACK_OF_MINIMUM.get(), info.isLeader() ? slack.millis() : 0));
    }

    private TimeDuration extended(TimeDuration timeout, long slackMillis) {
        return timeout.add(info.isCandidate() ? EXTENSION_MILLIS : slackMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
