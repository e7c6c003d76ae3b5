package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.ReplyRecord;
import io.borough.verticles.storage.format.SharedReplies;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A store keeps no record of a session's replies that has expired, or that the session's caller has released. */
final class KeptReplies {
  private static final HexFormat HEX = HexFormat.of();

  private KeptReplies() {}

  /** Checks the content of a store, whose keys are in their order. Keys and values are hexadecimal. */
  static void verify(Map<String, String> content) {
    Map<UUID, List<ReplyRecord>> sessions = new LinkedHashMap<>(); // the oldest record first
    String prefix = HEX.formatHex(KeySpace.SESSION_REPLY.prefix());
    Map<Long, SharedReplies> shared = new LinkedHashMap<>();
    content.forEach((key, value) -> {
      if (key.startsWith(prefix) && SharedReplies.isKey(HEX.parseHex(key))) {
        shared.put(SharedReplies.index(HEX.parseHex(key)), SharedReplies.read(HEX.parseHex(value)));
      } else if (key.startsWith(prefix)) {
        sessions.computeIfAbsent(KeyLayout.session(HEX.parseHex(key)), first -> new ArrayList<>())
            .add(ReplyRecord.read(HEX.parseHex(value)));
      }
    });
    Map<UUID, Long> oldest = new LinkedHashMap<>();
    shared.values().forEach(each -> each.parts().forEach(part -> oldest.put(part.session(), part.oldestIndex())));
    shared.forEach((index, each) -> {
      List<SharedReplies.Part> kept = each.parts().stream()
          .filter(part -> index >= oldest.get(part.session()) && part.record().expiresMs() > timeMs(content)).toList();
      assertThat(kept).as("the parts that keep the replies of entry %d", index).isNotEmpty();
      kept.forEach(part -> sessions.computeIfAbsent(part.session(), first -> new ArrayList<>()).add(part.record()));
    });
    sessions.forEach((id, records) -> {
      long timeMs = timeMs(content);
      assertThat(records).map(ReplyRecord::expiresMs).as("the expiries of session %s at %d", id, timeMs).isSorted()
          .allMatch(expiresMs -> expiresMs > timeMs);
      assertThat(records).map(ReplyRecord::firstOpen).as("the first open numbers of session %s", id).isSorted();
      ReplyRecord newest = records.get(records.size() - 1);
      long firstOpen = newest.firstOpen();
      // Records leave oldest first, so an expiry may uncover released ones whose requests a later request overtook.
      // That is ruled out when the newest request began after all earlier ones had ended.
      if (records.size() > 1 && records.get(records.size() - 2).firstOpen() < firstOpen
          && newest.replies().stream().map(ReplyRecord.Reply::sequence).toList().equals(List.of(firstOpen))) {
        assertThat(records.get(0).replies()).map(ReplyRecord.Reply::sequence)
            .as("the oldest replies of session %s, open from %d", id, firstOpen).anyMatch(each -> each >= firstOpen);
      }
    });
  }

  private static long timeMs(Map<String, String> content) {
    return AppliedState.read(HEX.parseHex(content.get(HEX.formatHex(KeyLayout.APPLIED_KEY)))).timeMs();
  }
}
