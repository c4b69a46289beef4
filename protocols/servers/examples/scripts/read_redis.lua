-- Returns a line for each key, or for each of its members: the key's pattern, a tab and an object.
local lines = {}

local function fields_of(flat)
  local row = {}
  for i = 1, #flat, 2 do
    local name = flat[i]
    row[(name == 'key' or name == 'database') and 'value.' .. name or name] = flat[i + 1]
  end
  return row
end

local function rows_of(key, kind)
  if kind == 'string' then
    local value = redis.call('GET', key)
    return {{value = value, ['(document)'] = value:find('^[[{]') and true or nil}}
  end
  if kind == 'hash' then return {fields_of(redis.call('HGETALL', key))} end
  if kind == 'ReJSON-RL' then return {{value = redis.call('JSON.GET', key)}} end
  local rows = {}
  if kind == 'list' or kind == 'set' then
    local all = kind == 'set' and redis.call('SMEMBERS', key) or redis.call('LRANGE', key, 0, -1)
    for i, member in ipairs(all) do rows[i] = {value = member} end
  elseif kind == 'zset' then
    local all = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
    for i = 1, #all, 2 do rows[#rows + 1] = {value = all[i], score = all[i + 1]} end
  elseif kind == 'stream' then
    for i, entry in ipairs(redis.call('XRANGE', key, '-', '+')) do rows[i] = fields_of(entry[2]) end
  else
    rows[1] = {type = kind}
  end
  return rows
end

local function pattern_of(key)
  local pattern = key:gsub('[^:]+', function(part) return part:find('%d') and '*' or part end)
  return (pattern:gsub('[^ -~]', '?'))
end

for database in redis.call('INFO', 'keyspace'):gmatch('db(%d+):') do
  redis.call('SELECT', database)
  for _, key in ipairs(redis.call('KEYS', '*')) do
    local expires = redis.call('PTTL', key) ~= -1 or nil
    for _, row in ipairs(rows_of(key, redis.call('TYPE', key).ok)) do
      row.key, row['(expires)'] = key, expires
      if database ~= '0' then row.database = tonumber(database) end
      lines[#lines + 1] = pattern_of(key) .. '\t' .. cjson.encode(row) .. '\n'
    end
  end
end
return 'seedbed_begin\n' .. table.concat(lines) .. 'seedbed_end'
