package io.borough.info;

import io.vertx.core.json.JsonObject;

/**
 * What an export of a partition holds, and what it does not hold.
 *
 * @param partition the name of the partition that was exported
 * @param entries how many entries it has, with the parts of blobs
 * @param timers how many timers it has
 * @param omittedMessages how many messages and dead letters the partition had in its outbox; no export includes them
 * @param omittedTasks how many tasks the partition had; no export includes them
 */
public record ExportInfo(String partition, long entries, long timers, long omittedMessages, long omittedTasks) {
  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"partition","entries","timers","omittedMessages","omittedTasks"}}
   */
  public JsonObject toJson() {
    return new JsonObject().put("partition", partition).put("entries", entries).put("timers", timers)
        .put("omittedMessages", omittedMessages).put("omittedTasks", omittedTasks);
  }
}
