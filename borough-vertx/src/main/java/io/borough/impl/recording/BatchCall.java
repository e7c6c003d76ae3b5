package io.borough.impl.recording;

import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.List;

/**
 * The call that a sink makes for each batch.
 *
 * @param name for messages, such as "Log.append"
 * @param method the method's stored name
 * @param item the type as which the method reads the items
 * @param before the JSON of each argument before the batch
 * @param after the JSON of each argument after it
 */
public record BatchCall(String name, String method, Type item, List<Buffer> before, List<Buffer> after) {
  /** Returns the JSON array of all arguments, from the JSON of each item. */
  public Buffer body(List<Buffer> items) {
    Buffer body = Buffer.buffer(items.stream().mapToInt(each -> each.length() + 1).sum() + 3).appendByte((byte) '[');
    before.forEach(argument -> body.appendBuffer(argument).appendByte((byte) ','));
    for (int i = 0; i < items.size(); i++) {
      body.appendByte((byte) (i == 0 ? '[' : ',')).appendBuffer(items.get(i));
    }
    body.appendByte((byte) ']');
    after.forEach(argument -> body.appendByte((byte) ',').appendBuffer(argument));
    return body.appendByte((byte) ']');
  }
}
