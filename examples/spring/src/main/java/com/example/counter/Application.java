package com.example.counter;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/** Serves replicated counters over HTTP. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  // snippet: spring-beans
  @Bean
  @ConfigurationProperties(prefix = "borough", ignoreUnknownFields = false)
  BoroughOptions boroughOptions(ConfigurableEnvironment environment) {
    StrayOptions.refuse(environment);
    return new BoroughOptions();
  }

  @Bean
  Borough borough(BoroughOptions options) {
    return Borough.create(options);
  }

  @Bean
  HealthIndicator boroughHealthIndicator(Borough borough) {
    return () -> borough.readiness()
        .map(node -> node.isUp() ? Health.up() : Health.outOfService().withDetail("causes", node.causes()))
        .await().build();
  }
  // end
}
