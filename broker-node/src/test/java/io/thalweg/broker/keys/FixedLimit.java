package io.thalweg.broker.keys;

/** A limit that is as a test says, and that counts the paced bytes. */
public final class FixedLimit implements BuildLimit {
    boolean diskSpace = true;
    boolean open = true;
    long spentBytes;

    @Override
    public boolean hasDiskSpace() {
        return diskSpace;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void spend(int bytes) {
        spentBytes += bytes;
    }
}
