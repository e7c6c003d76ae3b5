package io.borough.cluster;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;

/**
 * A client that holds a lock, or runs a singleton, carelessly: it never asks whether it still holds the lock, and
 * writes by turns and transactions until a fence refuses it.
 */
public final class HolderProcess {
  static final String GUARDED = "guarded";
  static final String REFUSED = "refused";
  static final Buffer LAST = Buffer.buffer("last");

  private final Vertx vertx = Vertx.vertx();
  private final Borough borough;
  private final BoroughSharedData shared;
  private final String name;

  private HolderProcess(String base, String name) {
    this.name = name;
    borough = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT).setBase(List.of(base)));
    shared = BoroughSharedData.create(vertx, borough, new SharedDataOptions().setLease(Duration.ofSeconds(2)));
  }

  /** The last arguments are a node's address, and "lock" or "singleton". */
  public static void main(String[] arguments) {
    HolderProcess holder = new HolderProcess(arguments[arguments.length - 2], arguments[arguments.length - 1]);
    ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> Runtime.getRuntime().halt(1));
    await(holder.borough.start());
    if (holder.name.equals("lock")) {
      holder.hold();
    } else {
      await(holder.shared.singleton(holder.name, token -> context -> {
        holder.writeUntilRefused(token, true);
        return Future.succeededFuture();
      }, new DeploymentOptions()));
    }
    System.out.println(JsonObject.of("nodeId", holder.borough.nodeId(), "httpPort", 0));
  }

  static String addressOf(Borough node) {
    NodeInfo info = await(node.ring()).nodes().get(0);
    return info.host() + ":" + info.port();
  }

  private void hold() {
    shared.fencedLock(name, Duration.ofHours(1))
        .compose(lock -> writeUntilRefused(lock.token(), true).eventually(lock::unlock)).onComplete(ended -> hold());
  }

  private Future<Void> writeUntilRefused(long token, boolean byTurn) {
    JsonObject write = JsonObject.of("token", token, "pid", ProcessHandle.current().pid());
    Future<?> written = byTurn ? borough.request(GUARDED + "/" + name, Payload.of(write))
        : borough.partition(GUARDED + "/" + name).transact(transaction ->
            Fences.check(transaction, "fence", token).map(checked -> transaction.put(LAST, write.toBuffer())));
    return written.transform(result -> {
      if (result.cause() instanceof HandlerException refusal && refusal.reason().equals(Fences.STALE_TOKEN)) {
        return borough.partition(REFUSED).put(Buffer.buffer(name + token), write.toBuffer())
            .<Void>mapEmpty().recover(cause -> writeUntilRefused(token, !byTurn));
      }
      return vertx.timer(20).compose(later -> writeUntilRefused(token, !byTurn));
    });
  }
}
