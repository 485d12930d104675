package io.ashlar.control.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of an S3 repository that a policy uses. */
class RepositoryReductionsTest {
    private final FakeMetadata metadata = Fixtures.founded();

    @BeforeEach
    void addPolicy() {
        metadata.apply(
                new BackupCommand.SetBackupRepository(
                        repository("https://a", 0), Optional.empty()));
        var settings =
                new BackupPolicy.Settings(
                        "s3",
                        3600,
                        0,
                        new BackupPolicy.Keep(1, 0, 0, 0),
                        0,
                        0,
                        BackupSelection.of(List.of("tier"), ""));
        metadata.apply(
                new BackupCommand.SetBackupPolicy(
                        "p", new TreeSet<>(), settings, new UUID(0, 1), 0));
    }

    private static BackupRepository repository(String endpoint, long asOfMillis) {
        return new BackupRepository(
                "s3",
                "s3://b",
                endpoint,
                "",
                "",
                "",
                new Sealed(new KeyId(1), Payload.EMPTY),
                new BackupRepository.Options(false, false, false, 0, asOfMillis));
    }

    private ControlState with(String endpoint, long asOfMillis) {
        ControlState state = metadata.state();
        return state.withBackups(
                state.backups().withRepository("s3", repository(endpoint, asOfMillis)));
    }

    @Test
    void anotherEndpointIsAReduction() {
        var change = new StateChange(metadata.state(), with("https://b", 0));
        assertThatThrownBy(() -> Reductions.refuse(change))
                .hasMessageContaining("point repository s3 to s3://b at https://b");
    }

    @Test
    void makingItReadOnlyIsAReductionAndTheReverseIsNot() {
        ControlState readOnly = with("https://a", 1000);
        assertThatThrownBy(() -> Reductions.refuse(new StateChange(metadata.state(), readOnly)))
                .hasMessageContaining("stop the backups to repository s3");
        Reductions.refuse(new StateChange(readOnly, metadata.state()));
    }
}
