package io.borough.examples.embedding;

import io.borough.examples.ProxiedSite;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.Nginx;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The starter's page in a browser, with the starter's only node behind nginx. */
@ProcessTest
@NeedsBrowser
@ExtendWith({Nginx.Installed.class, VertxExtension.class})
class StarterPageTest {
  private static final Path STARTER = Path.of("starter");

  @Test
  void aClickWhileTheApplicationIsAwayCountsOnceAndARefusalIsShown(Vertx vertx, @TempDir Path folder) throws Exception {
    Path classes = CompiledProject.compile(STARTER, Files.createDirectory(folder.resolve("classes"))).classes();
    JsonObject config = new JsonObject(Files.readString(STARTER.resolve("conf/config.json")));
    config.getJsonObject("borough").put("dataDir", folder.resolve("data").toString()).put("shards", 1);
    URL[] path = {classes.toUri().toURL(), STARTER.resolve("src/main/resources").toUri().toURL()};

    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader());
        Browser browser = Browser.start();
        ProxiedSite site = new ProxiedSite(folder.resolve("nginx"), port -> vertx
            .deployVerticle("com.example.counter.CounterNode",
                new DeploymentOptions().setClassLoader(loader).setConfig(config.put("http.port", port)))
            .map(id -> () -> vertx.undeploy(id)))) {
      browser.open(site.url());
      browser.awaitTexts("#count, #connection", List.of("0", "Connected"));
      browser.click("button");
      browser.awaitTexts("#count", List.of("1"));

      site.beAway(browser, () -> {
        browser.awaitText("#connection", "Connecting");
        browser.click("button");
      });
      browser.awaitTexts("#count, #connection", List.of("2", "Connected"));

      browser.type("[name=amount]", "0");
      browser.click("button");
      browser.awaitText("#refusal", "an amount is 1 to 1000");
      browser.open(site.url());
      browser.awaitTexts("#count, #connection", List.of("2", "Connected"));
      ProxiedSite.takeFailedRequests(browser);
    }
  }
}
