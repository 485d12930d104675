package io.ashlar.systemtests.packages;

/** Every release, oldest first. The tests of released data cover each one that is listed here. */
public enum ReleasedVersion {
    V0_1("add8f14e9186b8a72c75f07612acaf8c04768104", 1),
    V0_2("b07a01ca01fcdaa0f54f6896948b1fd7d5ae19e7", 1),
    V0_3("82c19dfe8e2e7fc4236685c61c0623fa12cae3d5", 1),
    V0_4("612d197b5d3e315f7ba1ed6b4cff946851247711", 2),
    V0_5("d2d2ae49d551a0a6c31188f67a9282ae768360b2", 3),
    V0_6("b6d8785416074e1e0bd27db4a0a8d47ba578f914", 4),
    V0_7("352146a1c8b5e1a1e4c775349087793c8bb8e5c8", 5);

    private final String commit;
    private final int format;

    ReleasedVersion(String commit, int format) {
        this.commit = commit;
        this.format = format;
    }

    public static ReleasedVersion oldest() {
        return values()[0];
    }

    public static ReleasedVersion newest() {
        return values()[values().length - 1];
    }

    public boolean isAtLeast(ReleasedVersion other) {
        return compareTo(other) >= 0;
    }

    public String commit() {
        return commit;
    }

    public String shortCommit() {
        return commit.substring(0, 7);
    }

    /** The format version of its clusters; 1 also for the releases that predate format versions. */
    public int format() {
        return format;
    }
}
