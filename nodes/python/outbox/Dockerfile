FROM python:3.12-slim
RUN pip install psycopg2-binary redis
WORKDIR /app
COPY api.py database.py relay.py worker.py ./
