package io.borough.cluster;

import io.borough.Transaction;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the previous holders of a {@link FencedLock} from writing to a partition.
 *
 * <pre>{@code
 * return Fences.check(turn(), "import", token).map(checked -> ...);
 * }</pre>
 *
 * <p>A fence is an entry of the guarded partition with the highest token that has passed it. So a previous holder is
 * refused once its successor has passed the same fence. Use one fence for one lock, because the tokens of different
 * locks cannot be compared.
 *
 * <p>Stored format: the key is {@code :/fence/NAME}, which no declared value or table can have. The value is the
 * version 1 in a byte, and the token in eight bytes, big-endian. Whatever deletes the entry opens the fence.
 */
public final class Fences {
  /** The {@link HandlerException#reason()} of a refusal. Its status is 409, and its body has the {@code highest}. */
  public static final String STALE_TOKEN = "STALE_TOKEN";

  private static final byte VERSION = 1;

  private Fences() {}

  /**
   * Refuses a turn if a higher token has passed the fence, and otherwise raises the fence with the turn's writes.
   *
   * @param turn of the guarded partition. A refused turn writes nothing, whatever the actor does with the future
   * @param name of the fence, usually that of the lock
   * @param token the caller's {@link FencedLock#token()}
   * @return fails with a {@link HandlerException} {@value #STALE_TOKEN}, which the turn's caller gets too
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for a malformed name or a token below 1
   */
  public static Future<@Nullable Void> check(Turn turn, String name, long token) {
    return check(name, token, turn::get, turn::put, turn::abort);
  }

  /**
   * Refuses a transaction if a higher token has passed the fence, and otherwise raises the fence with its writes.
   *
   * @param transaction of the guarded partition
   * @param name of the fence, usually that of the lock
   * @param token the caller's {@link FencedLock#token()}
   * @return fails with a {@link HandlerException} {@value #STALE_TOKEN}; make it part of the transaction's future
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for a malformed name or a token below 1
   */
  public static Future<@Nullable Void> check(Transaction transaction, String name, long token) {
    return check(name, token, transaction::get, transaction::put, refusal -> {});
  }

  private static Future<Void> check(String name, long token, Function<Buffer, Future<Buffer>> get,
      BiConsumer<Buffer, Buffer> put, Consumer<HandlerException> abort) {
    if (name == null || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the name of a fence is null, or cannot be written in UTF-8");
    } else if (token < 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the token for " + describe(name) + " is " + token + ", not 1 or more");
    }
    Buffer key = Buffer.buffer(":/fence/" + name);
    return get.apply(key).map(stored -> {
      long highest = stored == null ? 0 : decode(name, stored);
      if (token < highest) {
        HandlerException refusal = new HandlerException(409, STALE_TOKEN, "the token " + token
            + " is a previous holder's: " + describe(name) + " has seen " + highest, JsonObject.of("highest", highest));
        abort.accept(refusal);
        throw refusal;
      } else if (token > highest) {
        put.accept(key, Buffer.buffer().appendByte(VERSION).appendLong(token));
      }
      return null;
    });
  }

  private static long decode(String name, Buffer stored) {
    if (stored.length() != 1 + Long.BYTES || stored.getByte(0) != VERSION) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("the entry of " + describe(name) + " is no fence of version " + VERSION);
    }
    return stored.getLong(1);
  }

  private static String describe(String name) {
    return "the fence " + Json.encode(name);
  }
}
