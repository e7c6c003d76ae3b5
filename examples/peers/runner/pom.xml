<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>peers</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>peers-runner</artifactId>
  <name>peers-runner</name>
  <description>Starts every system, measures them in turn and prints how they compare</description>

  <properties>
    <peers.args/>
    <!-- It mostly waits: it should not take from those whom it measures. -->
    <peers.flags>-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1</peers.flags>
    <peers.main>io.borough.examples.peers.runner.Peers</peers.main>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>peers-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>run</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>peers</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>${peers.flags} -cp %classpath ${peers.main} ${peers.args}</commandlineArgs>
                  <workingDirectory>${project.basedir}/..</workingDirectory>
                  <inheritIo>true</inheritIo>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
