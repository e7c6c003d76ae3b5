<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <!-- It needs no other module, so Maven's second thread (.mvn/maven.config) checks while the first compiles. -->
  <artifactId>borough-checkstyle</artifactId>
  <packaging>pom</packaging>
  <name>borough-checkstyle</name>
  <description>Runs Checkstyle on the source of all modules</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <build>
    <plugins>
      <!-- The rules that need a person: line length, wildcards, missing javadoc. -->
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>3.6.0</version>
        <configuration>
          <configLocation>${project.basedir}/checkstyle.xml</configLocation>
          <sourceDirectories>
            <sourceDirectory>${maven.multiModuleProjectDirectory}</sourceDirectory>
          </sourceDirectories>
          <!-- Maven searches every folder that could match, also an excluded one, such as docs/node_modules. -->
          <includes>.ci/src/**/*.java,borough-*/**/src/*/java/**/*.java,examples/**/src/*/java/**/*.java</includes>
          <excludes>**/target/**,**/node_modules/**,examples/peers/**</excludes>
          <includeResources>false</includeResources>
          <includeTestResources>false</includeTestResources>
          <violationSeverity>warning</violationSeverity>
          <consoleOutput>true</consoleOutput>
        </configuration>
        <executions>
          <execution>
            <id>rules</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>${checkstyle.version}</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>
</project>
