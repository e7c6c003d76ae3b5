package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Database;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the journal's table itself, to check what Pekko has stored. */
record Journal(Database database) {
  private static final String EVENTS = """
      SELECT (SELECT coalesce(max(sequence_number), 0) FROM event_journal WHERE persistence_id = name)
      FROM unnest(?) WITH ORDINALITY AS counters(name, place) ORDER BY place""";
  private static final String LAST_EVENTS = """
      SELECT (SELECT event_payload FROM event_journal WHERE persistence_id = name ORDER BY sequence_number DESC LIMIT 1)
      FROM unnest(?) WITH ORDINALITY AS accounts(name, place) ORDER BY place""";
  private static final String SUMS = """
      SELECT (SELECT sum((convert_from(event_payload, 'UTF8')::json ->> '%s')::bigint)
          FROM event_journal WHERE persistence_id = name)
      FROM unnest(?) WITH ORDINALITY AS services(name, place) ORDER BY place""";
  private static final String PIECES = """
      SELECT ARRAY(SELECT (event ->> 'product') || '=' || sum((event ->> 'count')::int)
          FROM event_journal, LATERAL (SELECT convert_from(event_payload, 'UTF8')::json AS event) AS parsed
          WHERE persistence_id = name GROUP BY event ->> 'product')
      FROM unnest(?) WITH ORDINALITY AS carts(name, place) ORDER BY place""";

  /** Returns the number of events of each counter. */
  List<Long> events(List<String> counters) throws SQLException {
    return database.each(counters, EVENTS, row -> row.getLong(1));
  }

  /** Returns the last event of each account, which is its balance; 0 if it has none. */
  List<Long> lastEvents(List<String> accounts) throws SQLException {
    return database.each(accounts, LAST_EVENTS, row -> {
      byte[] event = row.getBytes(1); // as Pekko's serializer of longs writes it
      return event == null ? 0 : ByteBuffer.wrap(event).order(ByteOrder.LITTLE_ENDIAN).getLong();
    });
  }

  /** Returns for each service the sum of a field of its events, which are JSON; 0 if it has none. */
  List<Long> sums(List<String> services, String field) throws SQLException {
    return database.each(services, SUMS.formatted(field), row -> row.getLong(1));
  }

  /** Returns for each cart the pieces of each product that its events have added. */
  List<Map<String, Integer>> pieces(List<String> carts) throws SQLException {
    return database.each(carts, PIECES, row -> Stream.of((String[]) row.getArray(1).getArray())
        .map(pair -> pair.split("=")).collect(Collectors.toMap(pair -> pair[0], pair -> Integer.valueOf(pair[1]))));
  }
}
