<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>peers</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>peers-cluster</artifactId>
  <name>peers-cluster</name>
  <description>Measures Borough's cluster manager, locks and singletons beside vertx-hazelcast</description>

  <!-- Borough's own class path, version for version. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-parent</artifactId>
        <version>${borough.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>peers-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-cluster</artifactId>
    </dependency>
    <!-- It brings vertx-hazelcast. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>managers</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>managers</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <arguments>
                    <argument>-Xmx1g</argument>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-Djava.util.concurrent.ForkJoinPool.common.parallelism=2</argument>
                    <argument>-Dorg.slf4j.simpleLogger.defaultLogLevel=error</argument>
                    <!-- Hazelcast is slower without these. -->
                    <argument>--add-modules=java.se</argument>
                    <argument>--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</argument>
                    <argument>--add-opens=java.base/java.lang=ALL-UNNAMED</argument>
                    <argument>--add-opens=java.base/sun.nio.ch=ALL-UNNAMED</argument>
                    <argument>--add-opens=java.management/sun.management=ALL-UNNAMED</argument>
                    <argument>--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED</argument>
                    <argument>-cp</argument>
                    <classpath/>
                    <argument>io.borough.examples.peers.cluster.Managers</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
