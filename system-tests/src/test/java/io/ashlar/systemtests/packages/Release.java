package io.ashlar.systemtests.packages;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A source tree, and the package that was built from it. */
public record Release(Path sources, Path deb) {
    /** Release 0.5.0, with format version 3. */
    public static final String V0_5 = "d2d2ae49d551a0a6c31188f67a9282ae768360b2";

    /** Builds a commit of this repository, unless an earlier run has. */
    public static Release build(String commit) throws IOException, InterruptedException {
        Path script = Packages.HOME.resolve("system-tests/src/test/release/build");
        Path sources = Packages.TARGET.resolve("packaged-" + commit.substring(0, 8));
        Program.Result built =
                Program.run(Duration.ofMinutes(20), script.toString(), commit, sources.toString());
        return new Release(sources, Path.of(built.orThrow().output().strip()));
    }
}
