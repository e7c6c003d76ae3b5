package com.example.counter;

import io.borough.Borough;
import io.borough.error.BoroughException;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP routes. Any node serves every counter. */
@RestController
class CounterController {
  private final Borough borough;
  private final Additions additions;

  record Count(long count) {}

  CounterController(Borough borough, Additions additions) {
    this.borough = borough;
    this.additions = additions;
  }

  @GetMapping("/counters/{name}")
  Count count(@PathVariable String name) {
    return new Count(borough.service(Counter.class, "counter/" + name).count());
  }

  /** Tasks write the database after their turns, so it may lack the latest additions. */
  @GetMapping("/counters/{name}/largest")
  List<Long> largestAdditions(@PathVariable String name) {
    return additions.largestOf("counter/" + name);
  }

  // snippet: spring-controller
  @PostMapping("/counters/{name}")
  Count add(@PathVariable String name, @RequestParam(defaultValue = "1") long amount) {
    return new Count(borough.service(Counter.class, "counter/" + name).add(amount));
  }

  @ExceptionHandler
  ResponseEntity<Map<String, Object>> failed(BoroughException failure) {
    return ResponseEntity.status(failure.httpStatus())
        .headers(headers -> headers.setAll(failure.httpHeaders()))
        .body(failure.toJson().getMap());
  }
  // end
}
