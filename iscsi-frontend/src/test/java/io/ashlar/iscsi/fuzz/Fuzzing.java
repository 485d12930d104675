package io.ashlar.iscsi.fuzz;

import io.ashlar.iscsi.login.LoginFuzz;
import io.ashlar.iscsi.session.CommandFuzz;
import io.ashlar.iscsi.session.ParameterListFuzz;
import io.ashlar.iscsi.transport.ConnectionFuzz;
import io.ashlar.testsupport.FuzzTarget;
import io.ashlar.testsupport.Fuzzer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Run by {@code bin/test fuzz}; the name keeps it out of the unit tests. */
final class Fuzzing {
    static List<FuzzTarget> targets() {
        return List.of(
                new FuzzTarget(
                        "CONNECTION",
                        ConnectionFuzz.class,
                        ConnectionFuzz::fuzzerTestOneInput,
                        ConnectionFuzz::seeds),
                new FuzzTarget(
                        "LOGIN", LoginFuzz.class, LoginFuzz::fuzzerTestOneInput, LoginFuzz::seeds),
                new FuzzTarget(
                        "COMMAND",
                        CommandFuzz.class,
                        CommandFuzz::fuzzerTestOneInput,
                        CommandFuzz::seeds),
                new FuzzTarget(
                        "PARAMETER_LIST",
                        ParameterListFuzz.class,
                        ParameterListFuzz::fuzzerTestOneInput,
                        ParameterListFuzz::seeds));
    }

    @Test
    void noInputBreaksATarget() throws Exception {
        Fuzzer.run("io.ashlar.iscsi", targets());
    }
}
