package com.example.counter;

import io.borough.Task;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/** The database's table of additions. Its queries block, so no turn may run them. */
@Repository
class Additions {
  private static final Logger LOG = LoggerFactory.getLogger(Additions.class);

  private final JdbcClient jdbc;

  Additions(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  /** Returns the implementation for one attempt of a task. */
  // snippet: blocking-jdbc
  History historyFor(Task task) {
    return amount -> {
      try {
        jdbc.sql("INSERT INTO additions (task_id, counter, amount) VALUES (?, ?, ?)")
            .params(task.id(), task.partition(), amount).update();
      } catch (DuplicateKeyException repeated) { // task_id is the primary key
        LOG.info("An earlier attempt of task {} has stored its row", task.id());
      }
    };
  }
  // end

  List<Long> largestOf(String partition) {
    return jdbc.sql("SELECT amount FROM additions WHERE counter = ? ORDER BY amount DESC LIMIT 100")
        .param(partition).query(Long.class).list();
  }
}
