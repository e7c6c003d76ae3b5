package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.RaftOptions;
import io.borough.testing.UnitTest;
import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

@UnitTest
class RatisSettingsTest {
  /** Ratis would look for the logs of a data folder with a comma in its name in two other folders. */
  @Test
  void aFolderIsTakenAsItIsWritten() {
    File folder = new File("/srv/a, b/${user.home}/shards");
    RaftProperties properties = RatisSettings.of(new RaftOptions(), 0, "", 0, folder, 1 << 20);
    assertThat(RaftServerConfigKeys.storageDir(properties)).isEqualTo(List.of(folder));
    assertThat(RaftServerConfigKeys.removedGroupsDir(properties)).isEqualTo(new File(folder, ".removed"));
  }

  @Test
  void theLogsOfManyReplicasTakeAnEighthOfTheHeapTogether() {
    RaftProperties properties = new RaftProperties();
    long heap = Runtime.getRuntime().maxMemory();
    long replicas = heap / (16 << 20);
    RatisSettings.shareLogMemory(properties, new RaftOptions(), replicas);
    assertThat(replicas * (RaftServerConfigKeys.Log.segmentSizeMax(properties).getSize()
        + RaftServerConfigKeys.Log.segmentCacheSizeMax(properties).getSize())).isBetween(heap / 10, heap / 8);
  }
}
