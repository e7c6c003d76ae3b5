<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The parent gives its versions and its checks. It lists this project only in its profile "bridges". -->
  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>borough-bridges</artifactId>
  <name>borough-bridges</name>
  <description>Recipes that connect actors to Kafka and PostgreSQL</description>

  <properties>
    <module.name>io.borough.examples.bridges</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- Of the broker, and of the client within vertx-kafka-client, which asks for an older one. -->
    <kafka.version>4.4.0</kafka.version>
    <!-- vertx-sql-client-codec is not published at 5.2.5, and vertx-pg-client not at 5.2.4. -->
    <vertx-sql.version>5.2.3</vertx-sql.version>
    <!-- Not Scala 3: the broker is built for 2.13. Its libraries ask for different patch releases. -->
    <scala.version>2.13.18</scala.version>
    <!-- All tests run, one class after another in one JVM. -->
    <tests.tags/>
    <tests.forks>1</tests.forks>
    <tests.parallelism>1</tests.parallelism>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-pg-client</artifactId>
        <version>${vertx-sql.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-sql-client</artifactId>
        <version>${vertx-sql.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-sql-client-codec</artifactId>
        <version>${vertx-sql.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-reflect</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-api</artifactId>
        <version>${log4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <!-- For singletons. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-kafka-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-pg-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- The broker, which the example starts in its process. An application that has a broker does not need it. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-server</artifactId>
      <version>${kafka.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- A few of the broker's classes log through Log4j's API. -->
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-to-slf4j</artifactId>
      <version>${log4j.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For the command "borough restore". -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>demo</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bridges</id>
                <phase>compile</phase> <!-- so that the tests of the other modules need not be compiled -->
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>
                    ${borough.jvmFlags} -Dorg.slf4j.simpleLogger.defaultLogLevel=off
                    -classpath %classpath io.borough.examples.bridges.Demo
                  </commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
