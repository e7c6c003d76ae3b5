package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.parsetools.RecordParser;
import java.util.function.LongConsumer;

/** Reaches {@link AccountActor}s. */
record RawRoute(Borough borough) implements Transfers.Route {
  @Override
  public Future<?> subscribe(String account, LongConsumer credited, Handler<Throwable> broken) {
    return borough.request(account, Payload.of(null), new RequestOptions().setRead(true))
        .onSuccess(reply -> RecordParser.newFixed(Long.BYTES, reply.stream(AccountActor.STREAM))
            .exceptionHandler(broken)
            .handler(number -> credited.accept(number.getLong(0)))
            .resume());
  }

  @Override
  public Future<?> debit(String from, String to, long number) {
    return borough.request(from, AccountActor.transfer(number, to));
  }
}
