package io.ashlar.metadata.machine;

import static io.ashlar.metadata.model.Outcome.Reason.EXISTS;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Host groups: each host sees the same, no LUN means two things, and nothing goes unnoticed. */
class HostGroupRulesTest {
    private static final String A = "iqn.2026-01.com.example:a";
    private static final String B = "iqn.2026-01.com.example:b";
    private final Fixture cluster = Fixture.withPool();
    private VolumeId own = new VolumeId(1);
    private VolumeId shared = new VolumeId(1);

    @BeforeEach
    void createHostsAndVolumes() {
        own = new VolumeId(cluster.applied(cluster.volume("own", -1)));
        shared = new VolumeId(cluster.applied(cluster.volume("shared", -1)));
        cluster.applied(new HostCommand.CreateHost(A));
        cluster.applied(new HostCommand.CreateHost(B));
        cluster.applied(new HostCommand.CreateHostGroup("esx"));
        cluster.applied(new HostCommand.CreateHostGroup("esx"));
    }

    private VolumeId at(String host, int lun) {
        return cluster.state().mappings().get(host).get(lun).volume();
    }

    @Test
    void eachHostSeesTheGroupsVolumesUnderTheSameLunBesideItsOwn() {
        cluster.applied(new HostCommand.MapVolume(new Mapping(A, own, 0)));
        cluster.applied(new HostCommand.JoinHostGroup("esx", A));
        assertThat(cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, -1)))
                .as("LUN 0 is taken at one of the hosts")
                .isEqualTo(1);
        cluster.applied(new HostCommand.JoinHostGroup("esx", B));
        cluster.applied(new HostCommand.JoinHostGroup("esx", B));
        assertThat(at(A, 0)).isEqualTo(own);
        assertThat(at(A, 1)).isEqualTo(shared);
        assertThat(at(B, 1)).isEqualTo(shared);
        assertThat(cluster.state().mappings().get(A).get(1).group()).contains("esx");
        cluster.applied(new HostCommand.LeaveHostGroup("esx", A));
        assertThat(cluster.state().mappings().get(A)).containsOnlyKeys(0);
        cluster.applied(new HostCommand.UnmapVolumeFromGroup("esx", shared));
        assertThat(cluster.state().mappings()).containsOnlyKeys(A);
    }

    /** Protects hosts from a LUN that is two volumes, and from a disk that appears twice. */
    @Test
    void lunsAndVolumesThatAreInUseAreRefused() {
        cluster.applied(new HostCommand.MapVolume(new Mapping(A, own, 3)));
        cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, 3));
        assertThat(cluster.rejected(EXISTS, new HostCommand.JoinHostGroup("esx", A)))
                .contains(A, "esx", "volume shared", "volume own as LUN 3", "unmap one");
        assertThat(cluster.state().hostGroups().get("esx").hosts()).isEmpty();
        cluster.applied(new HostCommand.JoinHostGroup("esx", B));
        assertThat(cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(B, own, 3))))
                .contains("through host group esx");
        assertThat(cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(B, shared, 3))))
                .contains("LUN 3 through host group esx");
        cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(B, shared, 4)));
        cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("esx", own, 3));
        cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("esx", shared, 4));
        cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, 3));
        cluster.rejected(INVALID, new HostCommand.MapVolumeToGroup("esx", own, 16384));
        cluster.applied(new HostCommand.CreateHostGroup("other"));
        cluster.applied(new HostCommand.JoinHostGroup("other", B));
        assertThat(cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("other", own, 3)))
                .contains("through host group esx");
        cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("other", shared, 5));
    }

    /** Protects a host that will join later: what all hosts see is free in empty groups, too. */
    @Test
    void volumesForEveryHostStayApartFromThoseOfGroups() {
        cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, 3));
        assertThat(cluster.rejected(EXISTS, cluster.volume("all", 3))).contains("host group esx");
        VolumeId all = new VolumeId(cluster.applied(cluster.volume("all", 0)));
        cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("esx", all, 7));
        cluster.rejected(EXISTS, new HostCommand.MapVolumeToGroup("esx", own, 0));
        assertThat(cluster.applied(new HostCommand.MapVolumeToGroup("esx", own, -1))).isEqualTo(1);
    }

    @Test
    void whatIsInUseIsNotDeletedAndAVolumeGoesWithAllItsMappings() {
        cluster.applied(new HostCommand.JoinHostGroup("esx", A));
        cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, 3));
        assertThat(cluster.rejected(IN_USE, new HostCommand.DeleteHost(A))).contains("esx");
        assertThat(cluster.rejected(IN_USE, new HostCommand.DeleteHostGroup("esx")))
                .contains("1 volumes");
        assertThat(cluster.rejected(IN_USE, new HostCommand.UnmapVolume(A, shared)))
                .contains("through host group esx", "take the host out");
        cluster.applied(new VolumeCommand.DeleteVolume(shared, 1));
        assertThat(cluster.state().mappings()).isEmpty();
        assertThat(cluster.state().hostGroups().get("esx").volumes()).isEmpty();
        cluster.applied(new HostCommand.DeleteHostGroup("esx"));
        cluster.applied(new HostCommand.DeleteHost(A));
    }

    @Test
    void unknownNamesAreRefused() {
        cluster.rejected(INVALID, new HostCommand.CreateHostGroup("with space"));
        cluster.rejected(INVALID, new HostCommand.CreateHostGroup(""));
        cluster.rejected(NOT_FOUND, new HostCommand.DeleteHostGroup("none"));
        cluster.rejected(NOT_FOUND, new HostCommand.JoinHostGroup("none", A));
        cluster.rejected(NOT_FOUND, new HostCommand.JoinHostGroup("esx", "nobody"));
        cluster.rejected(NOT_FOUND, new HostCommand.LeaveHostGroup("none", A));
        cluster.rejected(NOT_FOUND, new HostCommand.LeaveHostGroup("esx", A));
        cluster.rejected(NOT_FOUND, new HostCommand.MapVolumeToGroup("none", own, -1));
        cluster.rejected(NOT_FOUND, new HostCommand.MapVolumeToGroup("esx", new VolumeId(99), -1));
        cluster.rejected(NOT_FOUND, new HostCommand.UnmapVolumeFromGroup("none", own));
        cluster.rejected(NOT_FOUND, new HostCommand.UnmapVolumeFromGroup("esx", own));
    }

    @Test
    void aGroupTakesOnlySoManyHosts() {
        for (int i = 0; i < Limits.HOSTS_PER_HOST_GROUP_MAX; i++) {
            cluster.applied(new HostCommand.CreateHost("h" + i));
            cluster.applied(new HostCommand.JoinHostGroup("esx", "h" + i));
        }
        assertThat(cluster.rejected(INVALID, new HostCommand.JoinHostGroup("esx", A)))
                .contains("256 hosts");
    }

    /** Protects hosts from a LUN that is two volumes when a volume is opened to everybody. */
    @Test
    void aVolumeIsOpenedToEveryHostAndClosedAgain() {
        cluster.applied(new HostCommand.MapVolume(new Mapping(A, own, 0)));
        cluster.rejected(EXISTS, new HostCommand.MapToEveryHost(own, -1));
        cluster.rejected(EXISTS, new HostCommand.MapToEveryHost(shared, 0));
        cluster.rejected(INVALID, new HostCommand.MapToEveryHost(shared, Limits.LUN_MAX + 1));
        for (int lun : new int[] {-1, -1, 1}) {
            assertThat(cluster.applied(new HostCommand.MapToEveryHost(shared, lun))).isEqualTo(1);
        }
        assertThat(cluster.rejected(EXISTS, new HostCommand.MapToEveryHost(shared, 2)))
                .contains("unmap it first");
        cluster.applied(new HostCommand.UnmapFromEveryHost(shared));
        cluster.rejected(NOT_FOUND, new HostCommand.UnmapFromEveryHost(shared));
        cluster.applied(new HostCommand.MapVolumeToGroup("esx", shared, 1));
        assertThat(cluster.rejected(EXISTS, new HostCommand.MapToEveryHost(shared, 5)))
                .contains("host group esx");
    }
}
