# After: mvn compile dependency:copy-dependencies
FROM eclipse-temurin:21-jre
COPY target/dependency /app/lib
COPY target/classes /app/classes
ENTRYPOINT ["java", "-cp", "/app/classes:/app/lib/*", "com.example.WebAppOperator"]
