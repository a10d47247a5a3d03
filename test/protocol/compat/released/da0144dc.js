var Fa=Symbol.for("holdfast"),Se=class extends Error{constructor(e,n={}){super(e,n),Object.assign(this,n),Object.defineProperty(
this,Fa,{value:!0})}static[Symbol.hasInstance](e){return Lf(e,this)}},yt=class extends Se{name="LockTimeoutError";code="\
TIMEOUT"},gt=class extends Se{name="LockLostError";code="LOST"},Un=class extends Se{name="LockBackendError";code="BACKEN\
D"},E=class extends Se{name="LockOptionsError";code="OPTIONS"},Hn=class extends Se{name="LockClosedError";code="CLOSED"};
function Lf(t,e){if(Object.prototype.isPrototypeOf.call(e.prototype,Object(t)))return!0;if(!Dr(t))return!1;let n=Object.
getPrototypeOf(e)===Se;return e===Se||n&&Reflect.construct(e,[""]).code===t.code}function Dr(t,e){let{[Fa]:n,code:r}=Object(
t);return n===!0&&(!e||typeof e=="number"||r===e)}var ei=class{#e;constructor(e){this.#e=e}cancel(){this.unref(),clearTimeout(this.#e)}unref(){this.#e?.unref?.()}},$a={now:()=>Date.
now(),monotonic:()=>performance.now(),timer:(t,e)=>new ei(setTimeout(e,Math.min(Math.max(t,0),2147483647))),random:()=>Math.
random(),randomBytes:t=>crypto.getRandomValues(new Uint8Array(t))};function Pf(t){return t("defineCommand")?"ioredis":t("sendCommand")?t("EVAL")?"node-redis":"command":(t("customCommand")||
t("send"))&&t("get")?"command":void 0}function qr(t){if(Array.isArray(t))throw new E('Expected an adapter but got an arr\
ay. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".');let e=r=>typeof Object(t)[r]==
"function",n=Pf(e);if(n)throw new E(`Expected an adapter but got a raw client. Wrap it in the adapter from "holdfast/${n}\
".`);if(!e("set")||!e("eval"))throw new E("Expected an adapter. Call the one for your backend and pass its result, such \
as ioredis(client), durableObject(env.LOCKS), upstash.fromEnv(env), database(pool) or memory().");return t}var w=class extends Error{name="AdapterError";constructor(e,n={}){super(e,n);let{cause:r,...o}=n;Object.assign(this,o)}},
ti=t=>Object(t).name==="AdapterError";function Re(t){if(ti(t))return t;let{definitive:e,hint:n}=Object(t);return{definitive:e===
!0,hint:typeof n=="string"?n:void 0}}var Nf=/is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/,
If={hint:"The client failed, which an outage can also cause. If this persists, check its version, its options and its ad\
apter",isPermanent:!1},Ua="Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS",Ha="\
Enable TLS on the server, or connect without it",Df=[[/^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
Ua,!0],[/invalid peer certificate|certificate is not trusted/,Ua,!0],[/server does not support SSL/,Ha,!0],[/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /,
Ha,!1],[/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,"Use a TLS version that the client and server both suppor\
t",!0],[/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /,"Check the URL",!0]];function jn(t){let{name:e,code:n,message:r}=Object(t);
return e==="ReferenceError"||e==="TypeError"&&(Nf.test(r)||/^ERR_INVALID_ARG/.test(n))}function Ut(t){try{if(jn(t))return If;
for(let e=t,n=0;e&&n<4;n++){let{code:r,message:o,cause:s,sourceError:i,errors:a}=Object(e),c=Df.find(([l])=>l.test(`${r}\
 ${o}`));if(c)return{hint:c[1],isPermanent:c[2]};e=s??i??a?.[0]}}catch{}}var ni="t[\\w-]{22}";var ri=new RegExp(`^[.?]?${ni}(?::(\\*|\\d*))?(?: (.*))?$`,"s"),ja="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz\
0123456789-_",qf=528,Mf=10,Mr=class{#e;#t=new Uint8Array;#n=0;#r=0;constructor(e){this.#e=e}mint(e,n="",r=1){let o=this.#e.
now();(this.#n===this.#t.length||Math.abs(o-this.#r)>Mf)&&(this.#r=o,this.#t=this.#e.randomBytes(qf),this.#n=0);let i=[];
for(let l=this.#n+22;this.#n<l;this.#n++)i.push(ja.charCodeAt(this.#t[this.#n]%ja.length));let a=String.fromCharCode(...i),
c=r>1?`t${a}:${r===1/0?"*":r}`:`t${a}${n}`;return e?`${c} ${e}`:c}},oi=t=>t[0]==="t"&&ri.test(t),Wa=t=>t[23]===":",Ba=t=>t[0]===
"?",Be=t=>t[0]===".",Fr=t=>Be(t)&&oi(t.slice(1)),Ge=(t,e)=>t===e||t==="?"+e,_e=t=>t.replace(/^[.?]/,""),N=t=>t.slice(0,23),
Le="sub(1, 23)";function Ga(t){let e=/^[.?]?(t[\w-]+)/.exec(t)?.[1];return e?.length===23?e:void 0}var Ka="match('^([.?]\
?)(t[%w_-]+)')",$=t=>ri.exec(t)?.[2]||void 0,Qa="match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')",$r=t=>/^[.?]?t[\w-]+:/.test(t),
Ur="find('^[.?]?t[%w_-]+:')",Ke=(t="")=>/^\??t[\w-]+:0/.test(t),Ht="find('^%??t[%w_-]+:0')";function se(t){let e=t.length>
24&&ri.exec(t)?.[1];return e==="*"?1/0:Number(e)||1}var Va="match('^t[%w_-]+:([%d*]+)')",Ya=t=>`t${t}:`,Xa="'t' .. fence\
 .. ':'",jt=(t="")=>/^t(\d+):$/.exec(t)?.[1],Hr="match('^t(%d+):$')";var Ff="<malformed address> (check its scheme, remove any quotes and percent-encode its password)",$f=/getaddrinfo \w+ |parse URL from |Invalid URL: |includes credentials: |connection string: |for url \((?=\S*password=)/,
Uf=/connect E[A-Z]+ /,Hf=/^\/+[^/]*[:@]/,jf=/\b\w+:\/\/(<secret>@)?/,Wf=/\[[\da-f:.]+\]/i,Bf=/:(?:\d{0,5}|(\d{4,5}):\1|undefined|NaN|\$[{(]?(?:[A-Z_]+_|PG)?PORT[})]?)(?=[/,"')]|:?$)/g;
function Gf(t){let e=t.replace(jf,"").replace(Wf,"").replace(Bf,"");return/[:@=]/.test(e)}function za(t,e,n){let r=e.exec(
t);if(!r)return t;let o=r.index+r[0].length,s=t.slice(o),[i=""]=s.trim().split(/\s/,1);return n(i)||/password ?=|"password"/i.
test(s)?t.slice(0,o)+Ff:t}function Ja(t){let e=za(t,$f,Gf);return za(e,Uf,n=>Hf.test(n))}var Kf="(?<=^|[^A-Za-z_-]|\\\\[a-z]|(?:%|\\\\x|\\\\u00)[\\dA-Fa-f]{2})",Qf=/^[a-z]+([_-][a-z]+)+$/;function ec(t){let e=new RegExp(
`${Kf}${ni}(?![\\w-])`,"g");return t.replace(e,n=>Qf.test(n)?n:"<token>")}function wt(t){return ec(t).replace(/:\/\/[^\s"/?]*@/g,
"://<secret>@").replace(/:\/\/[^\s"']*/g,e=>e.replace(/^.*@/,"://<secret>@")).replace(/(Bearer )[^\s"']+/gi,"$1<secret>")}
function Vf(t){return ec(t).replace(/(password ?= ?)[^\s&]+/gi,"$1<secret>")}function si(t){let e=t.indexOf("://"),n=t.lastIndexOf(
"@"),r=e>=0&&n>e;return Vf(r?`${t.slice(0,e)}://<secret>${t.slice(n)}`:t)}var Za=1e3;function Wn(t){return t.length>Za?`${t.
slice(0,Za)}\u2026 (${t.length} characters)`:t}function Wt(t){return t.replace(/(^|[^.])\.+$/,"$1")}function Bt(t){return Wn(
si(`${JSON.stringify(t)}`))}var Yf=/([?&](?:_token|authToken)=)[^\s&)]+/g;function C(t,e=3){try{let{message:n,code:r,cause:o,
errors:s}=Object(t),i=o??s?.[0],a=`${n||r||t}`.replace(/, command was:[\s\S]*/,""),c=Ja(wt(a)).replace(Yf,"$1<secret>"),
l=i&&e?C(i,e-1):"";return l&&l!=="[object Object]"?`${c}: ${l}`:c}catch{return"an unreadable error"}}var Xf=/\b(HTTP|status:?) 429\b|too many requests|temporarily rate-limited/i,zf=1e3,x=class extends Error{name="FailureE\
rror";failure;constructor(e){super(e.text),this.failure=e}};function le(t){return{kind:"timeout",text:`did not respond w\
ithin ${Math.round(t)} ms`,hint:"",refused:!1,retryable:!0,isUnanswered:!0}}function Jf(t){let{digest:e,code:n,$$typeof:r}=Object(
t);return typeof e=="string"||n==="NEXT_STATIC_GEN_BAILOUT"||typeof r=="symbol"}function k(t,e=n=>({text:n})){if(Object(
t).name==="FailureError")return t.failure;let{text:n,known:r}=e(Wt(C(t)));if(Jf(t))return{kind:"control-flow",text:n,hint:"",
refused:!0,retryable:!1,controlFlow:t};let o=Re(t),s=Zf(t,o,r),i=o.retryAfter===1/0,a=o.kind==="rate-limited"||!o.retryAfter&&
Xf.test(n),c=a?zf:o.retryAfter;return{...s,text:n,hint:wt(o.hint??"")||s.hint,retryAfter:i?void 0:c,isRateLimited:a,isUnanswered:o.
kind==="unanswered",endsWait:i,marks:o.marks,isBlocked:o.kind==="blocked",isOvertaken:o.kind==="overtaken"}}function Zf(t,e,n){
if(e.kind==="permanent")return{kind:"permanent",hint:"",refused:!1,retryable:!1};if(e.definitive)return n??{kind:"unknow\
n",hint:"",refused:!0,retryable:!!e.retryAfter};let r=Ut(t);return r?.isPermanent?{kind:"permanent",hint:r.hint,refused:!1,
retryable:!1}:r?{kind:"configuration",hint:r.hint,refused:!1,retryable:!0}:n||{kind:"unknown",hint:"",refused:!1,retryable:!0}}
function jr(t,e){let n=JSON.stringify(e).slice(1,-1),r=t.text.replaceAll(e,"<result>").replaceAll(n,"<result>");return new x(
{...t,text:r})}var Et={min:100,max:1e3,factor:1.12,jitter:.5},ep=5;function Gt(t,e,n){let r=Math.min(n.max,n.min*n.factor**(t-1));return ii(
Math.min(n.max,r*(1+n.jitter*(2*e-1))))}function ii(t){return Math.max(ep,Number(t)||0)}var tp={ms:1,s:1e3,m:6e4,h:36e5},np=[[/^(|ms|msecs?|milliseconds?)$/i,1],[/^(s|secs?|seconds?)$/i,1e3],[/^(m|mins?|minutes?)$/i,
6e4],[/^(h|hrs?|hours?)$/i,36e5],[/^(d|days?)$/i,864e5],[/^(w|weeks?)$/i,7*864e5]];function Qe(t){let[,e,n=""]=/^(\d+|\d*\.\d+) *([a-z]*)$/i.
exec(t.trim())??[],[,r=Number.NaN]=np.find(([s])=>n!=="M"&&s.test(n))??[],o=Number(e)*r;return o===1/0?Number.NaN:Number.
isInteger(o)?o:Number(o.toFixed(3))}function Wr(t){if(t>864e5&&t%864e5===0)return`${t/864e5}d`;let[e,n]=Object.entries(tp).
reverse().find(([,r])=>t>=r&&t%r===0)??["ms",1];return`${t/n}${e}`}var S="+",U=".",V="!",Kt=",",ue=16,Ve=24,Bn=8*Ve,de=Bn-Ve,Te=17e11,te=1e12,bt=3e3,Qt=11e3,Gn=Qt+1e3,Vt=.25,Kn=6e4,Yt=200,
Oe=2e4,Qn=.5,Xt=.25,Br=64,zt=1e3,Gr="holdfast:flight.",Kr=257,Qr=2147483647,Vr="stored",Jt="ended";var Y="fence.7t5:",Q="queue.b0v5:",Zt="result.qdb:",Ne="shared.nla:",ai=[Y,Q,Zt,Ne],kt=({lock:t,record:e})=>[t,e,Q+t],en=t=>[
...kt(t),Ne+t.lock],Yr=({lock:t,record:e})=>[t,e,Zt+t];function Xr(t){return Gr+tc(t,(e,n)=>(e*Kr+n)%Qr)}function tc(t,e){
let n=0;for(let r=0;r<t.length;r++){let o=t.codePointAt(r);if(o<128){n=e(n,o);continue}let s=1;for(o>2047&&(s=2),o>65535&&
(s=3,r++),n=e(n,65408>>s&255|o>>6*s);s-- >0;)n=e(n,128|o>>6*s&63)}return n}function Pe(t,e){return typeof t!="string"||t.
length>e||/\p{Cs}/u.test(t)?!1:t.length*3<=e||tc(t,n=>n+1)<=e}function zr(t,e){if(!e||!Pe(e,1024)||!Pe(t,1024))return;let n=t+
e;if(!ai.some(r=>n.startsWith(r)))return{name:e,lock:n,record:Y+n}}var ci=80;function rp(t){let e=si(t);return e.length<=ci?JSON.stringify(e):`${JSON.stringify(`${e.slice(0,ci)}\u2026`)} \
(${t.length} characters)`}function li(t){if(typeof t=="string")return rp(t);if(typeof t=="bigint")return"a BigInt";if(Object(
t)!==t)return String(t).slice(0,ci);let e=Object.prototype.toString.call(t).slice(8,-1);return e==="Object"?"an object":
e==="Array"?"an array":`a value of type ${e}`}function Ie(t,e,n){throw new E(`${t} must be ${n}, but got ${li(e)}.`)}function T(t,e,n){
Ie(`"${t}"`,e,n)}function Jr(t,e,n,r){let o=n.find(s=>Object(e)[s]!==void 0);if(o)throw new E(`${t}() does not support "${o}\
". ${r}`)}function tn(t,e){let n=typeof e=="number"||typeof e=="string"?Number(e):0;n>0&&n<1e3&&T(t,e,`"${n}s" or "${n}m\
s" (a bare number below 1000 is ambiguous)`)}function Vn(t,e,n,r,o,s,i=String){if(typeof n=="number"&&n>=r&&n<=o)return n;
let a=o===1/0?`of at least ${i(r)}, or Infinity`:`from ${i(r)} to ${i(o)}`;T(t,e,`${s} ${a}`)}var Zr=t=>Number.isSafeInteger(
t)||t===1/0?t:void 0;function H(t,e,n,r){let o=typeof e=="string"?Qe(e):e;return Vn(t,e,Zr(o),n,r,'a duration (whole mil\
liseconds, or a string such as "250ms", "30s", "5m" or "1h")',Wr)}function nn(t){return tn("ttl",t),H("ttl",t,20,864e5)}
function De(t,e,n){let r=Object.keys(Object(t)),o=!r.length&&Object.prototype.toString.call(t)!=="[object Object]";typeof t==
"function"&&T(e,t,"an object (the callback is the last argument of request)"),(Object(t)!==t||o)&&T(e,t,"an object");let s={};
for(let i of r){let a=Object(t)[i];if(a!==void 0){if(!n.includes(i))throw new E(`Unknown option ${li(e==="options"?i:`${e}\
.${i}`)}. Valid options: ${n.join(", ")}.`);s[i]=a}}return s}function nc(t,e){let n=zr(t,e);if(n)return n;let r="string \
of 1 to 1024 bytes";throw(typeof e!="string"||!e)&&Ie("The lock name",e,`a ${r}, such as "invoice:42"`),Pe(e,1024)||Ie("\
The lock name",e,`a well-formed ${r}`),new E(`The lock name ${li(e)} is reserved. With its prefix, it must not start wit\
h ${ai.join(" ")}`)}var op=3650*864e5;function eo(t,{renews:e}){let{minHold:n=0,ttl:r=3e4}=t,o=Math.max(r,n),{mode:s,limit:i=s==="shared"?1/0:
1,steal:a=!1}=t;if(i>1&&(a||s==="exclusive"))throw new E(`${a?"steal: true":'mode: "exclusive"'} allows only one holder.\
 Remove "limit" or "mode".`);let c=H("maxHold",t.maxHold??Math.max(9e5,o),0,1/0);c<r&&T("maxHold",t.maxHold,`no shorter \
than "ttl", so at least ${Wr(r)}`);let{wait:l=1e4,maxAttempts:u=1/0,retry:d=Et,renew:m=e,fence:f=!0}=t;return{wait:l,maxOutage:t.
maxOutage,maxAttempts:u,retry:d,renew:m,fence:f,fair:t.fair,owner:t.owner,signal:t.signal,waitUntil:t.waitUntil,skipIfHeld:t.
skipIfHeld,ifAvailable:!!(t.ifAvailable||t.skipIfHeld),ttl:o,minHold:n,maxHold:c,limit:i,steal:a,commandTimeout:Math.min(
t.commandTimeout??5e3,o),recordTtl:o+(c===1/0?864e5:Math.min(c,op))+36e5}}function to(t,{retry:e},n){let r=typeof e=="fu\
nction"?e(t):Gt(t,n.random(),e);return typeof r=="string"?Qe(r)||Number(r):r}function Yn({ifAvailable:t,wait:e}){return!t&&
e>0}function Ye(t){return t.maxOutage!==void 0&&!Yn(t)}function rn({kind:t,reply:e}){return t==="late"?!0:t==="spent"&&!sp(e)}function sp(t){return typeof t.isSpent=="function"}
function no({reply:t,failure:e}){return!!(e?.isReleasing||t?.isSpent?.())}function rc({kind:t},{servers:e,recognizesOwnTokens:n}){
return t==="late"?!0:t==="failed"&&e!==void 0&&!n}var ip="eval evalsha set get del pttl pexpire time scan @sortedset",ap=`${Y}* ${Q}* ${Ne}* and ${Zt}*`,ui=`Grant this us\
er ACL permissions for ${ip}, on this key and on ${ap}`,on="Check that Redis is running and the URL is correct",oc="Use \
Redis 6.2 or later",cp="This server does not seem to allow TIME in scripts, so only exclusive locks with fence: false wo\
rk",lp='Run "npx holdfast doctor" to check that this server is compatible',up='Connect to the primary. After a failover,\
 reconnect the client, which ioredis does with "clientOptions" from holdfast/ioredis',dp=[{pattern:/temporarily rate-limited/,
kind:"capacity",hint:"Send fewer requests, or ask Upstash support to lift the limit",retryable:!0,mayHaveWritten:!0},{pattern:/ERR This database has (been suspended|reached)/,
kind:"capacity",hint:"Upgrade the plan of this database, or raise its budget"},{pattern:/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
kind:"authentication",hint:"Check the password or token"},{pattern:/^NOPERM.* '(eval|EVAL)/,kind:"no-scripts",hint:ui},{
pattern:/^NOPERM/,kind:"permission",hint:ui},{pattern:/^(ERR )?(The user executing the script|ACL failure in script)/,kind:"\
permission",hint:ui,mayHaveWritten:!0},{pattern:/command is not allowed from script/,kind:"no-time",hint:cp,mayHaveWritten:!0},
{pattern:/^WRONGTYPE/,kind:"configuration",hint:'This key holds other data. Use a different lock name or "prefix"'},{pattern:/^OOM/,
kind:"capacity",hint:"Free some memory or raise maxmemory"},{pattern:/^ERR DB capacity/,kind:"capacity",hint:"Delete som\
e keys or upgrade your plan"},{pattern:/^(ERR max .*size|HTTP 413)/,kind:"capacity",hint:"Use a shorter lock name or a s\
maller result"},{pattern:/Too many subrequests/,kind:"capacity",hint:'Decrease "wait", or raise the subrequest limit of \
this Worker'},{pattern:/^ERR max .*requests? limit/,kind:"capacity",hint:"Raise the request quota or poll less often"},{
pattern:/^ERR max .*(clients|connections)/,kind:"capacity",hint:"Close some connections or raise the connection limit",retryable:!0},
{pattern:/^(ERR )?unknown( redis)? command called/i,kind:"configuration",hint:oc,mayHaveWritten:!0},{pattern:/^(ERR )?unknown command/i,
kind:"configuration",hint:oc},{pattern:/^(MOVED|ASK) /,kind:"configuration",hint:"This is a Redis Cluster, so use a clus\
ter client"},{pattern:/^CROSSSLOT/,kind:"configuration",hint:"Use a server that assigns keys to slots as Redis Cluster d\
oes"},{pattern:/^DENIED/,kind:"configuration",hint:"Set a password on the server"},{pattern:/^MISCONF/,kind:"unavailable",
hint:"Check the server's disk",retryable:!0},{pattern:/^NOREPLICAS/,kind:"unavailable",hint:"Check that the replicas are\
 connected",retryable:!0},{pattern:/^READONLY/,kind:"unavailable",hint:up,retryable:!0},{pattern:/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,
kind:"unavailable",hint:"Try again later",retryable:!0},{pattern:/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/,
kind:"permanent",hint:lp,mayHaveWritten:!0},{pattern:/^HTTP (30\d|40[457]|410)/,kind:"configuration",hint:"Check the URL",
retryable:!0,mayHaveWritten:!0}],mp=/^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;
function xe(t){return k(t,e=>{let n=Wt(e.replace(mp,"")),r=dp.find(({pattern:c})=>c.test(n));if(!r)return{text:n};let{kind:o,
hint:s,retryable:i=!1,mayHaveWritten:a}=r;return{text:n,known:{kind:o,hint:s,retryable:i,refused:!a}}})}function sc(t){let{
kind:e}=k(t);return e==="no-time"||e==="permission"}function ic({kind:t,text:e}){return(t==="unknown"||t==="permanent")&&
e.startsWith("ERR ")}function ac({text:t}){return/^(NOPERM|MOVED|ASK|CLUSTERDOWN) /.test(t)}function cc(t){return/\bTRYAGAIN\b/.
test(k(t).text)}var fp=`${on}. If this persists after a failover, reconnect the client, which ioredis does with "clientOptions" from hol\
dfast/ioredis`;function lc(t){return typeof t=="string"?wt(t):void 0}function Rt({server:t,advice:e,sharesProcess:n}={}){
return{server:lc(t),advice:lc(e),sharesProcess:n}}function uc(t){let e=(t.servers??[t]).map(({transport:o})=>o&&Rt(o)),[
n]=e;return e.every(o=>o?.server===n?.server)&&n||{server:"The quorum",advice:"Check that its servers are running"}}function sn(t,{
hint:e,kind:n}){if(e)return e;let{server:r,advice:o,sharesProcess:s}=uc(t);return o??(r?"Try again later":s&&n==="timeou\
t"?fp:on)}function me(t,e){let n=t.redisErrors===!1?k(e):xe(e);return{...n,hint:sn({transport:t},n)}}function M(t,e,n,r){
let{kind:o,errors:s}=r,i=s?r.text:Wn(r.text),a=Object.assign(new Error(i),r.marks),c=uc(t).server?.replace(/^The /,"the ")??
"Redis",l=o==="timeout"?`: ${c} ${i}`:` on ${c}: ${i}`,u=`Could not ${n} ${JSON.stringify(e)}${l}. ${sn(t,r)}.`;return new Un(
u,{lockName:e,cause:a,errors:s??[a]})}var pp=1e3,hp=1e3,yp="The backend then became unavailable, so the lock may be free by now.",gp="Its key has no expiry. I\
f it is not another library's lock, use a different lock name or prefix.",wp='Numbers are in milliseconds: write "5s" fo\
r 5 seconds.',Ep='If a loop keeps acquiring this lock, give that loop "fair: true".',bp="This process already holds the \
lock. Locks are not reentrant: check for a nested or concurrent call.";function dc({clock:t,holds:e,store:n},{keys:r,settings:o,
calledAt:s,supportsFair:i},{holder:a,attempts:c,outage:l}){let u=Math.round(t.monotonic()-s),d=a.owner||void 0,m=d?` (he\
ld by ${JSON.stringify(d)})`:"",f=[kp(`lock ${JSON.stringify(r.name)}${m}`,o,c,u)];l.hasRetried&&f.push(yp),a.neverExpires&&
f.push(gp),o.wait>0&&o.wait<100&&f.push(wp),Rp(e,r.lock,o)&&f.push(bp),i&&f.length===1&&Sp(n,o,u)&&f.push(Ep);let h=l.cause&&
{cause:M(n,r.name,"acquire lock",l.cause)};return new yt(f.join(" "),{lockName:r.name,waited:u,attempts:c,holder:d,...h})}
function kp(t,{wait:e,maxAttempts:n},r,o){return e===0?`Did not wait for ${t}, because "wait" is 0. Retry once it has be\
en released.`:r<n?`Timed out after ${o} ms waiting for ${t}. Increase "wait" or retry later.`:`Gave up after ${n} ${n===
1?"attempt":"attempts"} waiting for ${t}. Increase "maxAttempts" or retry later.`}function Sp({transport:t},{limit:e},n){
return!t||t.wakeups||e>1?!1:n>=hp}function Rp(t,e,{limit:n}){if(t.size>pp)return!1;let r=[...t].find(s=>s.keys.lock===e&&
s.usable?.());return r?!(n>1&&n<1/0)||r.settings.limit===1:!1}var Tp=4,Op={min:250,max:3e4,factor:2,jitter:.5};function an(t){return t.waits?t.run(xp):Ye(t.settings)?t.run(Cp):t.run(
vp)}async function xp(t){let{context:e,schedule:n,outage:r}=t;try{for(;;){let o=await t.attempt();if(o.kind==="done")return o.
reply;if(!t.hasAttemptsLeft)break;let s=e.clock.monotonic();if(!n.hasTimeToRetry(s,o.failure)){if(n.isLimitedByMaxOutage)
throw r.giveUp(n);break}await Ap(t,o,s)}}finally{t.leave()}return di(t)}async function Ap(t,e,n){let{context:r,schedule:o,
outage:s,sleeper:i}=t,a=o.untilLastAttempt(n);if(s.onRetry(),rn(e))return;if(e.failure?.retryAfter){await i.sleep(Math.min(
e.failure.retryAfter*(1+r.clock.random()),a));return}let c=no(e)?2*r.clock.random()*o.attemptDuration(n):0,l=e.reply?.pause??
Math.min(t.pause(),t.longestPause),u=Math.min(ii(l)+c,o.untilHolderExpires(n),a);u>0&&!i.wasWoken&&await i.sleepUntilWoken(
u)}async function vp(t){let e;try{for(let n=1;;n++){if(e=await t.attempt(),e.kind==="done")return e.reply;if(!t.hasAttemptsLeft)
break;let r=mc(t,e,n);if(r===void 0)break;await t.sleeper.sleep(r)}}finally{t.leave()}return e.kind==="split"&&(t.onHeld(
e.reply),t.outage.record(fc()),t.outage.report()),di(t)}async function Cp(t){let{context:e,schedule:n,outage:r}=t,o=0,s=!1;
try{for(;;){let i=await t.attempt();if(i.kind==="done")return i.reply;if(i.kind==="split"&&(r.record(fc()),o++),rc(i,e.store)&&
(s=!0),i.kind==="held"||i.failure?.isBlocked||!t.hasAttemptsLeft)break;await _p(t,i,o)}}finally{r.failure&&n.carryOverOutageCount(),
t.leave()}if(s)throw r.report();return di(t)}async function _p(t,e,n){let{context:r,schedule:o,outage:s,sleeper:i}=t,a=mc(
t,e,n);if(a===void 0){let c=r.clock.monotonic();if(!o.hasTimeToRetry(c,e.failure))throw s.giveUp(o);let l=o.untilLastAttempt(
c);s.onRetry();let u=e.failure?.retryAfter??0;a=Math.min(u+Gt(o.attempts,r.clock.random(),Op),l)}if(await i.sleep(a),r.clock.
monotonic()>=o.endsAt)throw s.giveUp(o)}function mc(t,e,n){if(e.kind!=="split"||n>=Tp)return;let{pause:r=0}=e.reply;return t.
context.clock.monotonic()+2*r<t.schedule.endsAt?r:void 0}function fc(){return{...k("the votes were split, and no caller \
was seen with a majority"),hint:"Check that every server of the quorum is running, or let the call wait for the lock"}}function di(t){
let{holder:e,outage:n,settings:r}=t;if(!e)throw n.report();if(!r.ifAvailable)throw dc(t.context,t,{holder:e,attempts:t.requestsSent,
outage:n})}var qe=4,Xn='Use one version, and run "npm ls holdfast" to find the other.';function ro(t){if(t.revision!==qe)throw new E(
`quorum() and createLocks() come from incompatible versions of holdfast. ${Xn}`)}var mi=Symbol.for(`holdfast.locks.${qe}`);function pc(t,e){let n=Object(t)[mi];if(n)return n();throw typeof Object(t).request!=
"function"?new E(`The first argument of ${e}() must be the result of createLocks(adapter).`):new E(`${e}() needs the res\
ult of createLocks() from the same version of holdfast. ${Xn}`)}function ie(){return new Hn("Cannot use these locks beca\
use close() was called.")}function hc(t){return{now:()=>t.now(),monotonic:()=>t.monotonic(),timer(e,n){let r=t.timer(e,n);
return r.unref(),r},random:()=>t.random(),randomBytes:e=>t.randomBytes(e)}}function fi(t,{mono:e,wall:n}){return Math.max(t.monotonic()-e,t.now()-n)}function Me(t){return t-t/100-2}function cn(t){
return Math.min(t/10,25)}function pi(t,e,{ttl:n,renew:r}){let o=r?n/10:cn(n);return Me(e.left)-fi(t,e)>o}function yc({ttl:t,
renew:e,commandTimeout:n}){return Math.max(n,e?t*2/3:t/3)}var Tt=class{mono=-1/0;#e=-1/0;#t;constructor(e){this.#t=e}left(){
return Math.min(this.mono-this.#t.monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:n},r){let o=Math.min(e-this.#t.
monotonic(),n-this.#t.now())+r;return o>this.left()&&(this.mono=e+r,this.#e=n+r),o}};var hi=new WeakMap;function Lp(t){let e=hi.get(t);if(e)return e;let n=new Set,r=()=>{for(let s of[...n])s()},o={callbacks:n,
listener:r};return hi.set(t,o),t.addEventListener("abort",r),o}function oo(t,e){if(!t)return()=>{};if(t.aborted)return e(),
()=>{};let{callbacks:n,listener:r}=Lp(t);return n.add(e),()=>{!n.delete(e)||n.size||(hi.delete(t),t.removeEventListener(
"abort",r))}}var so=()=>new w("cancelled",{definitive:!0}),io=()=>new w("cancelled"),F=class{cancelled;abandon;cancel(e){this.cancelled??=
{reason:e},this.abandon?.(e)}throwIfCancelled(){if(this.cancelled)throw this.cancelled.reason}};function zn(t,e,n){let r=t.timer(e,()=>{r=t.timer(0,n)});return{cancel:()=>r.cancel()}}function j(t,e,n,r){return new Promise(
(o,s)=>{if(r?.cancelled)return s(r.cancelled.reason);let i,a=!1,c=u=>{l(),s(u)},l=()=>{a=!0,i?.cancel(),r?.abandon===c&&
(r.abandon=void 0)};r&&(r.abandon=c);try{n(e).then(u=>{l(),o(u)},c),r?.cancelled||(i=zn(t,e,()=>c(new x(le(e)))),a&&i.cancel())}catch(u){
c(u)}})}function ln(t,e,n,r){return new Promise((o,s)=>{if(n.cancelled)return s(n.cancelled.reason);let i=l=>{c.cancel(),
s(l)},a=()=>{c.cancel(),n.abandon===i&&(n.abandon=void 0),o()},c=t.timer(e,a);n.abandon=i,r?.(a)})}var ao=class{wasWoken=!1;#e;#t;#n;constructor(e,n){
this.#t=e,this.#n=n}sleep(e){return ln(this.#t,e,this.#n)}sleepUntilWoken(e){return ln(this.#t,e,this.#n,n=>{this.#e=n})}wake(){
this.wasWoken=!0,this.#e?.()}reset(){this.wasWoken=!1,this.#e=void 0}};var Pp={unknown:[1,6,12,24],single:[6,12,24],pool:[1]},Xe=class{#e;#t;#n=0;#r=!1;constructor(e,n){this.#e=n,this.#t=Np(e)}startRelease(){
this.#r=!1}send(e,n){let{clock:r,cancellation:o,startedAt:s,sentAt:i=s,endsAt:a}=n,c=Math.max(1,Math.min(this.#e-(i-s),a-
i)),l;return j(r,c,()=>(l=this.#s(e,n,c),l),o).catch(d=>(this.#i(d,o),this.#o(l,e,n)))}async#o(e,n,r){let{clock:o,clockOnceOverdue:s=o,
cancellation:i,startedAt:a,repeatsInPlace:c,lastRepeatAt:l=1/0}=r,u=e,d=a+this.#a,m=c?r.endsAt:Math.min(r.endsAt,d),f=Math.
min(a+this.#e,m);for(;f<m;){let p=Math.max(f,o.monotonic());if(p>=m||r.onOverdue()==="give up")break;f=Math.min(p+this.#e,
m);let h=p<=l&&f>l,y=g=>(p<d&&!h||(this.#r=!0,u=Ip(u,this.#s(n,r,g)),d=p+this.#a),u);try{return await j(s,f-p,y,i)}catch(g){
this.#i(g,i)}}throw this.#r=!0,new x(le(Math.max(1,f-a)))}#s(e,{clock:n,endsAt:r,usefulUntil:o=r},s){if(this.#r&&this.#n++,
this.#r=!1,this.#n===0)return e(s);let i=n.monotonic(),a=this.#t==="unknown"?Math.min(this.#a,o-i):0;return e(Math.max(s,
a)).then(c=>(n.monotonic()-i<this.#e&&(this.#n=0),c))}#i(e,n){n?.throwIfCancelled();let{kind:r,isUnanswered:o}=k(e);if(r!==
"timeout")throw o&&(this.#r=!0),e}get#a(){let e=Pp[this.#t];return this.#e*(e[this.#n]??Math.max(...e))}};function Np({transport:t,
servers:e}){if(e)return"pool";let n=t?.connection;return n==="single"||n==="pool"?n:"unknown"}function Ip(t,e){return Promise.
race([e,t.catch(()=>e)])}function ze({emit:t,clock:e},{keys:n,settings:r},{since:o,attempts:s=1,...i}){let a=e.monotonic()-o;t?.({type:"failed",name:n.
name,ms:a,attempts:s,owner:r.owner,...i})}var Dp=3e4,qp='The process also stalled until "maxOutage" had passed, so check for a blocked event loop',co=class{failure;#e;#t;hasReachedLimit=!1;hasRetried=!1;cause;#n=!1;#r=-1/0;constructor(e,n){
this.#e=e,this.#t=n}record(e){this.failure=e,this.cause=e}recordAtEndOfWait(e){e.refused?(this.failure=this.#o(e),this.cause=
e):this.failure??=this.#o(e)}#o(e){let{waits:n,settings:r}=this.#t,{maxOutage:o=1/0,commandTimeout:s}=r,i=n?r.wait:1/0;if(Math.
min(i,o)>=s)return e;let a=o<i?"maxOutage":"wait";return this.#s(e,`"${a}" may also be too short for a round trip`)}#s(e,n){
return{...e,hint:`${sn(this.#e.store,e)}. ${n}`}}end(){this.hasRetried=this.#n=!1,this.cause=void 0}onRetry(){if(!this.cause)
return;this.hasRetried=!0;let{emit:e,clock:n}=this.#e,r=n.monotonic()-this.#r>=Dp;e&&r&&this.report({retrying:!0})}giveUp({
isMissedInStall:e}){return this.failure&&e&&(this.failure=this.#s(this.failure,qp)),this.hasReachedLimit=!0,this.report()}report(e){
let{clock:n,store:r}=this.#e,{keys:o,calledAt:s,requestsSent:i}=this.#t,a=this.failure??k("no attempt got a usable respo\
nse"),c=M(r,o.name,"acquire lock",a),l=this.#n&&{repeated:!0};return this.#n=!0,this.#r=n.monotonic(),ze(this.#e,this.#t,
{during:"acquire",error:c,since:s,attempts:i,...e,...l}),c}};var gc=50,Mp=10;function wc(t,e){return e.maxOutage===void 0?void 0:new Ot(t,e)}var Ot=class{#e;#t;#n;#r=1/0;#o;constructor({
background:e},n){let{maxOutage:r=1/0,minHold:o}=n;this.#e=e,this.#n=r;let s=o>0&&!Yn(n);this.#t=s?1/0:r/Mp}get endsAt(){
return this.#r+this.#i}get isMissedInStall(){return this.#e.monotonic()-this.endsAt>gc}start(e){this.#r<1/0||(this.#r=e+
this.#n,this.#t<1/0&&this.#s())}stop(){this.#o?.timer.cancel(),this.#o=void 0,this.#r=1/0}carryOver(){this.#n=Math.min(this.#n,
this.endsAt-this.#e.monotonic())}#s(){let e=this.#e.monotonic()+this.#t,n=this.#e.timer(this.#t,()=>{this.#r+=this.#i,this.#s()});
this.#o={dueAt:e,timer:n}}get#i(){if(!this.#o)return 0;let e=this.#e.monotonic()-this.#o.dueAt;return e>gc?e:0}};function fe(t,e){if(!t)return e;let n=()=>{};return $p(t,new Promise(r=>{n=r})),Fp(e,n)}async function Fp(t,e){try{return await t}finally{
e()}}async function $p(t,e){try{await(typeof t=="function"?t(e):t.waitUntil(e))}catch{}}var Up={min:50,max:5e3,factor:2,jitter:1},Ec=50,bc=-1/0;function ye(t,e,n){return new yi(t,e,n).run()}function Je({store:t,
clock:e},{commandTimeout:n},r,o,s){return ye({store:t,clock:e,name:r,commandTimeout:n},o,s)}function Hp(t,e){return e===
"release"&&t.kind==="permanent"?!0:e==="wait"&&t.endsWait?!1:t.retryable}function jp({retryAfter:t=0},e,n,r){return t+Math.
min(Gt(e,r,Up),(n-t)/2)}function Wp(t,e,n){return e.retryable&&(e.kind==="timeout"||e.kind==="quorum")&&n<Ec?t:e}var yi=class{#e;#t;#n;#r;#o;#s;#i;#a;#c=!1;constructor(e,n,r){
this.#e=e,this.#t=n,this.#n=r,this.#r=e.pace??new Xe(e.store,e.commandTimeout),this.#o=e.began??e.clock.monotonic(),this.#s=
this.#o+e.commandTimeout,this.#i=e.until??this.#s}run(){let e=Math.max(this.#s,this.#i);return this.#l(this.#o,e).catch(
n=>this.#u(k(n)))}#l(e,n){let{cancellation:r,usefulUntil:o,detach:s}=this.#e,i=()=>(this.#f(),"keep waiting");return this.#n(
a=>this.#r.send(a,{clock:this.#p,clockOnceOverdue:s?.background,cancellation:r,startedAt:e,sentAt:this.#p.monotonic(),endsAt:n,
usefulUntil:o,onOverdue:i}))}async#u(e){let{store:n,name:r,clock:o,onRetry:s,cancellation:i=new F}=this.#e,a=e;try{for(let c=1;this.#d(
a);c++){s?.(a),this.#m();let l=jp(a,c,this.#h,o.random());await ln(this.#p,l,i).catch(()=>{});try{return await this.#l(o.
monotonic(),this.#i)}catch(u){a=Wp(a,k(u),this.#h)}}}finally{this.#a?.cancel()}throw a.controlFlow??M(n,r,this.#t,a)}#d(e){
let{purpose:n,cancellation:r}=this.#e;return e.controlFlow||!Hp(e,n)||r?.cancelled?!1:this.#h>=(e.retryAfter??0)+Ec}#m(){
let{clock:e,detach:n}=this.#e;n&&(this.#a??=e.timer(Math.max(0,this.#s-e.monotonic()),()=>this.#f()))}#f(){this.#c||this.#e.
detach?.onDetached(),this.#c=!0}get#p(){let{clock:e,detach:n}=this.#e;return n&&this.#c?n.background:e}get#h(){return this.#i-
this.#e.clock.monotonic()}};function Bp(t,e){return e?n=>t(r=>{let o=n(r);return Promise.resolve(o).then(e,s=>{k(s).isUnanswered||e()}),o}):t}async function Gp({
background:t,cleanUps:e},n,r,o){let{commandTimeout:s}=n.settings,{name:i}=n.keys,a=new F,c={store:r,clock:t,name:i,commandTimeout:s,
until:o,cancellation:a,pace:n.pace},l=ye(c,"clean up lock",d=>r.release(n,Bp(d,n.onAnswered))),u={until:o+s,settled:()=>l,
end:()=>a.cancel(so())};e.add(u,t.monotonic());try{await l}finally{e.delete(u)}}async function ne(t,e,n){let{ttl:r,waitUntil:o}=e.
settings,s=t.clock.monotonic(),i=!0,a=u=>{i=!1,ze(t,e,{during:"clean-up",error:u,since:s})},l=(n??t.store.servers??[t.store]).
map(u=>Gp(t,e,u,s+r).catch(a));return await fe(o,Promise.all(l)),i}var lo=class t{token;mayBeGranted=!1;cleanedUp;#e;#t;#n;#r;#o=0;#s=0;#i=!1;#a;#c=!1;#l=!1;constructor(e,n,r,o){let{owner:s,
limit:i}=n.settings;this.token=e.tokens.mint(s,r.tag??e.store.tag,i),this.#e=e,this.#t=n,this.#n=r,this.#r=o}after(e){let n=no(
e);return n&&this.mayBeGranted&&this.cleanUp(this.#n.leave?.()),n||rn(e)?new t(this.#e,this.#t,this.#n,this.#r):(this.#o=
0,this)}send(e,n){this.#o++;let r=this.#e.clock.monotonic();this.#s=r;let o=e(n);return o.then(()=>this.#d(r),()=>{}),o}onOverdue(){
this.#i=!0,this.mayBeGranted=!0}onInterrupted(){this.#o>0&&(this.mayBeGranted=!0)}onFailure({refused:e,isReleasing:n,isUnanswered:r}){
if(n)return;let s=this.#e.clock.monotonic()-this.#s>=Me(this.#t.settings.commandTimeout);r&&s&&this.onOverdue(),e&&this.#o<=
1||(this.mayBeGranted=!0)}cleanUp(e){if(this.#a)return;let{keys:n,settings:r}=this.#t;this.#a={keys:n,settings:r,token:this.
token,address:e,isCleanup:!0,isInDoubt:this.#i},this.cleanedUp=this.#u(this.#a)}async#u(e){this.#c=!0,this.#l=!1;let n=()=>{
this.#l=!0};this.#r.startRelease();let r=this.#e.store.servers?void 0:this.#r;await ne(this.#e,{...e,pace:r,onAnswered:n}),
this.#c=!1}#d(e){let{clock:n,closing:r,store:o}=this.#e;if(!this.#a||r||o.servers)return;let s=this.#l&&!this.#c,i=this.#i||
n.monotonic()-e>this.#t.settings.commandTimeout;(s||!i)&&this.#u(this.#a)}};var kc=10;function Kp({waits:t,began:e,calledAt:n,settings:r}){return t?n+r.wait:Ye(r)?1/0:e+r.commandTimeout}function Qp({
waits:t,settings:{maxOutage:e=0}}){return t?0:Math.min(e/10,1e3)}var uo=class{attempts=0;#e;#t;#n;#r;#o;#s;#i;#a=-1/0;constructor(e,n,{
mayOverrun:r=!1}){this.#t=e.settings.commandTimeout,this.#n=Kp(e),this.#e=n,this.#r=r,this.#o=Qp(e),this.#s=e.began}get endsAt(){
return Math.min(this.#n,this.#l)}get attemptEndsAt(){if(!this.#u)return this.endsAt;let e=Math.max(this.#n,this.#s+this.#t);
return Math.min(e,this.#l)}get isLimitedByMaxOutage(){return this.#l<this.#n}get isMissedInStall(){return this.#e?.isMissedInStall??
!1}get lastRepeatAt(){return this.isLimitedByMaxOutage?this.#c:void 0}get#c(){return this.endsAt-kc-Math.max(this.#i??0,
this.#o)}get#l(){return this.#e?.endsAt??1/0}get#u(){return this.#r&&this.attempts<=1}get knowsHolderExpiry(){return this.#a>
this.#s}startAttempt(e){this.attempts++,this.#s=e,this.#e?.start(e)}onReply(e){this.#i=Math.min(this.#i??1/0,e-this.#s)}onHeld(e,n){
this.stopOutageCount(),n>=0&&(this.#a=e+n+1)}onFailure(e,n){n.isRateLimited&&this.onReply(e),n.isBlocked&&this.stopOutageCount()}stopOutageCount(){
this.#e?.stop()}carryOverOutageCount(){this.#e?.carryOver()}isCutShort(e){return!this.#u&&e>=this.endsAt-1}hasTimeToRetry(e,n){
let r=this.#c;return e>=this.endsAt-kc||this.#s>=r?!1:n?.retryAfter&&!n.isRateLimited?e+n.retryAfter<=r:!0}untilLastAttempt(e){
return Math.max(0,this.#c-e)}untilHolderExpires(e){return this.knowsHolderExpiry?Math.max(this.#a-e,1):1/0}attemptDuration(e){
return Math.min(e-this.#s,this.#t)}};var Ze=class{context;keys;settings;waits;began;calledAt;pace;schedule;outage;sleeper;#e;#t;#n=new F;#r;#o;#s;requestsSent=0;#i;#a;#c;constructor(e,n,r,o={}){
this.context=e,this.keys=n,this.settings=r,this.waits=Yn(r),this.began=e.clock.monotonic(),this.calledAt=o.calledAt??this.
began,this.pace=new Xe(e.store,r.commandTimeout),this.schedule=new uo(this,o.outageLimit??wc(e,r),o),this.outage=new co(
e,this),this.sleeper=new ao(e.clock,this.#n),this.#e=o,this.#t=(o.store??e.store).begin(this),this.#r=new lo(e,this,this.#t,
this.pace)}async tryEarly(e){let n=r=>(this.requestsSent++,j(this.context.clock,e,o=>this.#r.send(r,o),this.#n));try{let r=await this.#t.
poll?.(n);if(r?.outcome!=="granted")return;this.#c=r,this.#r.mayBeGranted=!0}catch(r){if(this.#n.cancelled)return this.#r.
onInterrupted();let o=k(r);this.#r.onFailure(o),o.retryable&&!o.endsWait&&this.outage.record(o)}}run(e){if(this.context.
closing)return Promise.reject(ie());let{signal:n}=this.settings;this.context.waits.add(this,this.began),this.#s=oo(n,()=>this.#n.
cancel(n?.reason));let r=e(this);return this.#o=r,r}attempt(){return this.schedule.startAttempt(this.context.clock.monotonic()),
this.#i&&(this.#r=this.#r.after(this.#i)),this.#i=void 0,this.sleeper.reset(),this.#l().then(e=>this.#i=this.#m(e),e=>this.#i=
this.#p(e))}#l(){let e=this.#c;return this.#c=void 0,e&&pi(this.context.clock,e,this.settings)?Promise.resolve(e):this.#t.
attempt(this.#u)}#u=e=>{let{clock:n,store:r}=this.context,o=n.monotonic(),s=this.triesSetFirst&&this.requestsSent===0?2:
1,i=c=>(this.requestsSent++,this.#r.send(e,c)),a={clock:n,cancellation:this.#n,startedAt:o,endsAt:Math.min(this.schedule.
attemptEndsAt,o+yc(this.settings)),repeatsInPlace:!r.servers,lastRepeatAt:this.schedule.lastRepeatAt,onOverdue:()=>this.#d(
s)};return this.pace.send(i,a)};#d(e){let{maxAttempts:n,commandTimeout:r}=this.settings;return this.requestsSent+e>n?"gi\
ve up":(this.#r.onOverdue(),this.outage.record(le(r)),this.outage.onRetry(),"keep waiting")}#m(e){let n=this.context.clock.
monotonic();return this.schedule.onReply(n),e.outcome==="granted"?this.#f(e):e.outcome==="served"?{kind:"done",reply:e}:
e.outcome==="spent"?{kind:"spent",reply:e}:e.isSplitVote?{kind:"split",reply:e}:(this.schedule.onHeld(n,e.left),this.onHeld(
e),{kind:"held",reply:e})}onHeld(e){this.outage.end(),this.#e.onBusy?.(),this.#a||this.#g("waiting"),this.#a=e}#f(e){let{
clock:n,store:r}=this.context;if(e.left=Math.min(e.left,this.settings.ttl),pi(n,e,this.settings))return this.#g("acquire\
d"),{kind:"done",reply:e};let o=Rt(r.transport).advice??'Increase "ttl" or avoid blocking the event loop';return this.outage.
record({...k("the lock expired before the response arrived"),hint:o}),this.#r.cleanUp(this.#t.leave?.()),{kind:"late",reply:e}}#p(e){
let{cancelled:n}=this.#n;if(n)throw this.#r.onInterrupted(),n.reason;let r=k(e);if(this.#r.onFailure(r),r.controlFlow)throw r.
controlFlow;r.isBlocked&&this.#e.onBusy?.();let o=this.context.clock.monotonic();if(this.schedule.onFailure(o,r),this.schedule.
isCutShort(o)?this.outage.recordAtEndOfWait(r):this.outage.record(r),!r.retryable||r.endsWait)throw this.outage.report();
return{kind:"failed",failure:r}}leave(){this.#s?.(),this.context.waits.delete(this),this.schedule.stopOutageCount();let e=this.#t.
leave?.();this.#i?.reply?.outcome!=="granted"&&(this.#i&&rn(this.#i)||(e!==void 0&&this.#h()?this.#r.cleanUp(e):this.#y()&&
this.#r.cleanUp(void 0)))}get cleanedUp(){return this.#r.cleanedUp}#h(){if(this.requestsSent===0)return!1;if(this.#a||this.#r.
mayBeGranted)return!0;let{failure:e}=this.outage;return!e?.retryAfter&&!e?.endsWait}#y(){return this.#r.mayBeGranted?!0:
this.#i?.reply?.outcome==="served"||this.requestsSent===0?!1:this.#n.cancelled?!0:this.waits&&this.#a!==void 0&&this.settings.
fence}#g(e){let{emit:n,clock:r}=this.context,{owner:o}=this.settings;n?.({type:e,name:this.keys.name,ms:r.monotonic()-this.
calledAt,attempts:this.requestsSent,owner:o})}get hasAttemptsLeft(){return this.requestsSent<this.settings.maxAttempts}get longestPause(){
return this.#t.longestPause??1/0}get holder(){return this.#a??this.#e.holder}get supportsFair(){return!this.#e.rejectsFair}get token(){
return this.#r.token}get triesSetFirst(){let{fence:e,maxAttempts:n}=this.settings;return this.schedule.attempts===1&&!e&&
n>1}get wantsTimeLeft(){return this.waits&&!this.schedule.knowsHolderExpiry}pause(){try{return to(this.schedule.attempts,
this.settings,this.context.clock)}catch(e){return this.#n.cancel(e),0}}wake(){this.sleeper.wake()}get until(){return this.
schedule.attemptEndsAt}settled(){return this.#o??Promise.resolve()}end(){this.#n.cancel(ie())}};function mo(t){let e=Symbol.asyncDispose??Symbol.for("Symbol.asyncDispose");return{[Symbol.asyncDispose]:t,[e]:t}}var un=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,n,r=1/0){let o=this.#t,s=Math.min(this.#n*this.#e,r),i=o?j(e,s,()=>o).
then(n,n):n();return this.#n++,this.#t=i,i.then(this.#r,this.#r),i}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var fo=class{longestTtl=0;#e=0;#t=!1;begin(e){this.longestTtl=Math.max(this.longestTtl,e),this.#t=this.#e>0,this.#e++}end(){
this.#e--}confirm(e){this.#t||e===this.longestTtl&&(this.longestTtl=0)}};var po=class{#e;#t;#n;#r;#o;#s=new fo;#i=new F;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=r,this.#r=o,this.#o=new un(
n.settings.commandTimeout)}renew(e){let n=this.#t,r={clock:this.#e.background,commandTimeout:Math.min(n.settings.commandTimeout,
n.ttl/3),until:bc,usefulUntil:n.deadline.mono,cancellation:this.#i,pace:this.#r},o=()=>this.#a("renew lock",n.ttl,r,e);return this.#n.
take(r.clock,o,n.ttl/3)}cancelRenewal(){this.#i.cancel(io())}refresh(e,n){let{clock:r}=this.#e,{commandTimeout:o}=this.#t.
settings,s=()=>this.#n.take(r,()=>this.#a(e,n,{clock:r,commandTimeout:o}));return n!==void 0?s():this.#o.take(r,s)}async#a(e,n,r,o){
if(!this.#t.usable())return!1;let{store:s}=this.#e,i=n!==void 0,a;i&&this.#s.begin(n);try{a=await ye({store:s,name:this.#t.
keys.name,...r},e,c=>s.extend(this.#t,n,c,o))}finally{i&&this.#s.end()}return i?this.#c(a,n):this.#l(a),this.#t.left()>0}#c(e,n){
this.#s.confirm(n),this.#t.onExtendReply(e)}#l(e){this.#t.isHeld&&e.outcome==="held"&&e.left<=this.#s.longestTtl||this.#t.
onExtendReply(e)}};var Vp={expired:'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',unreachable:"it expired b\
ecause it could not be renewed",deleted:"its key disappeared. Check for eviction, a failover, a DEL or a dropped lock ta\
ble",taken:"it was taken by another caller or force-released","max-hold":'it was held for longer than "maxHold". Increas\
e "maxHold" or call extend()',closed:"close() was called"};function gi(t,e,{result:n,why:r,cause:o}={}){let s=`Lost lock\
 ${JSON.stringify(t)}: ${r??Vp[e]}.`,i=new gt(s,{lockName:t,reason:e,...!!o&&{cause:o}});return Object.defineProperty(i,
"result",{value:n,writable:!0,configurable:!0})}function ho({lockName:t,reason:e,cause:n},r){return gi(t,e,{result:r,cause:n})}
function yo(t,e){if(!e.aborted)return t;let n=e.reason,{name:r,message:o}=Object(t);return(r===n.name?o===n.message:r===
"Error"&&o===`${n}`)?n:t}var go=class{isFreed=!1;#e;#t;#n;#r;#o=new F;#s;#i;#a;#c;#l;#u=!1;constructor(e,n,r,o,s){this.#e=e,this.#t=n,this.#n=r,this.#r=
o,this.#s=e.clock.monotonic();let{mono:i}=n.deadline;this.#i=s??(Number.isFinite(i)?i:void 0)}run(e){return this.#a??=this.#d(
e),this.#a}runQuietly(){let{waitUntil:e,commandTimeout:n}=this.#t.settings;return new Promise(r=>{let o=()=>{i?.cancel(),
r(this.#t.loss??this.#c)},s=()=>{this.#f(),fe(e,a),o()},i=this.#a&&this.#e.clock.timer(n,s),a=this.run(s).then(o,o)})}async#d(e){
let n=this.#t;if(n.isHandedOver||n.loss?.reason==="deleted"||n.loss?.reason==="taken")return!1;let{clock:r,cleanUps:o}=this.#e,
s;o.add(this,this.#s);try{s=await this.#n.take(r,()=>this.#m(e))}catch(i){throw this.#p(i),i}finally{o.delete(this)}return this.#h(
s),this.isFreed}#m(e){let{store:n,clock:r,background:o}=this.#e,s=this.#t;s.cancelRenewal(),this.#r.startRelease();let i={
store:n,clock:r,name:s.keys.name,commandTimeout:s.settings.commandTimeout,began:this.#s,until:this.#i,cancellation:this.#o,
detach:e&&{onDetached:e,background:o},purpose:"release",pace:this.#r,onRetry:a=>{this.#l=a}};return ye(i,"release lock",
a=>n.release(s,a))}#f(){let{keys:e,settings:n}=this.#t,r=this.#l??le(n.commandTimeout);this.#p(M(this.#e.store,e.name,"r\
elease lock",r))}#p(e){this.#u||(this.#u=!0,this.#t.emit({type:"failed",during:"release",error:e}))}#h(e){let n=this.#t,
r=Yp(e,{isBeforeDeadline:!n.loss&&n.deadline.left()>0});r?n.loss||(this.#c=n.createLostError(r),n.emit({type:"lost",reason:r,
error:this.#c})):(this.isFreed=!0,n.emit({type:"released"}))}get until(){return Math.max(this.#s,this.#i??this.#s)+this.#t.
settings.commandTimeout}settled(){return this.#t.cancelRenewal(),this.run()}async end(e=-1/0){this.#t.cancelRenewal();let{
clock:n}=this.#e,r=Math.min(this.#s,e)+this.#t.settings.commandTimeout-n.monotonic();r>0&&await j(n,r,()=>this.run()).catch(
()=>{}),this.list&&this.#f(),this.#o.cancel(so())}};function Yp(t,{isBeforeDeadline:e}){if(t==="forced")return"taken";if(t===
"unrecorded")return"deleted";if(t==="gone"&&!e)return"expired"}var wo=class{reason="expired";failure;isOn;#e;#t;#n;#r;#o=1/0;#s=0;#i;constructor(e,n,r){let{renew:o,maxHold:s}=e.settings;
this.#e=e,this.#t=n,this.isOn=o,this.#r=this.#n=o?r+s:1/0}start(e,n,r){this.isOn&&(this.#o=e+Math.min(this.#e.ttl,n+r)/3),
this.#c(e,n)}extend(e){this.#r=Math.max(this.#r,e),this.#a()}cancel(){this.#i?.cancel()}#a=()=>this.#c(this.#t.monotonic(),
this.#e.left());#c(e,n){let r=this.#e,o=n-cn(r.ttl);if(this.cancel(),e>=this.#r?r.lose("max-hold"):o<=0&&r.lose(this.reason),
r.hasEnded)return;e>=this.#o&&this.#l(e,n);let s=Math.min(o,this.#r-e,this.#o-e);this.#i=this.#t.timer(Math.max(1,s),this.#a)}async#l(e,n){
if(this.#o=1/0,!this.isOn)return;if(e>=this.#n){this.reason="max-hold";return}let r=this.#e,o=++this.#s;try{await r.renew(
s=>this.#m(s,o)),this.#d(o),this.#o=this.#t.monotonic()+r.ttl/3}catch(s){this.reason="unreachable",this.failure=s,r.hasEnded||
r.emit({type:"failed",during:"renew",attempts:o,error:this.failure}),this.#o=e+this.#u(n)}this.#a()}#u(e){let{ttl:n}=this.#e,
r=n/6;return this.#s>1||r<e-cn(n)?r:e/2}#d(e){this.reason==="unreachable"&&(this.reason="expired"),this.failure=void 0,this.#e.
left()>0&&this.#e.emit({type:"renewed",attempts:e})}#m(e,n){this.#e.left()!==0&&(this.#e.onExtendReply(e),this.#d(n))}};var ae=class t{keys;settings;token;fence;wasQueued;address;ttl;result;onEnd;loss;deadline;#e="unconfirmed";#t;#n;#r;#o;#s;#i;#a;#c;#l;constructor(e,n,r,{
token:o,fence:s,wasQueued:i,pace:a}){this.#t=e,this.keys=n,this.settings=r,this.token=o,this.fence=s,this.wasQueued=i,this.
ttl=r.ttl,this.deadline=new Tt(e.clock),this.#o=a??new Xe(e.store,r.commandTimeout),this.#s=new un(r.commandTimeout),this.#n=
e.clock.monotonic(),this.#r=new wo(this,e.background,this.#n)}static granted(e,{keys:n,settings:r,token:o,pace:s},i){let a={
token:o,fence:i.fence,wasQueued:!!i.wasQueued,pace:s},c=new t(e,n,r,a);return c.address=i.address,c.prolong(i),c}get isOfQuorum(){
return!!this.#t.store.servers}get isHeld(){return this.#e==="held"}get hasEnded(){return this.#e!=="held"&&this.#e!=="un\
confirmed"}get isHandedOver(){return this.#e==="handed over"}get isFreed(){return this.#a?.isFreed??!1}get until(){return this.
deadline.mono}left(){let e=this.deadline.left();return e<=0&&this.#e==="held"&&this.lose(this.#r.reason),this.hasEnded?0:
Math.max(0,e)}#u(){this.left()}expiresAt(){return Math.floor(this.#t.clock.now()+this.deadline.left())}usable(){return this.
left()>0||this.#e==="unconfirmed"&&!this.#t.closing}prolong(e,n=Me(e.left)-(this.settings.margin??0)){let{clock:r,holds:o}=this.#t,
s=this.deadline.extend(e,n);if(this.#e!=="unconfirmed")return;if(this.#e="held",s<=0){this.lose(this.#r.reason);return}let i=r.
monotonic();o.add(this,i),this.#r.start(i,s,e.left-n)}#d(){return this.#i??=new po(this.#t,this,this.#s,this.#o),this.#i}renew(e){
return this.#d().renew(e)}cancelRenewal(){this.#i?.cancelRenewal()}stopRenewing(){this.#r.isOn=!1}refresh(e,n){return this.#d().
refresh(e,n)}onExtendReply(e){if(!this.usable())return;let{outcome:n}=e;n==="held"?this.prolong(e):n==="forced"?this.lose(
"taken"):this.#e==="unconfirmed"?this.lose("expired"):this.lose(n==="busy"?"taken":"deleted")}async extend(e){if(this.#t.
store.check?.({ttl:e}),!await this.refresh("extend lock",e))throw this.lossError();if(this.ttl=Math.max(this.ttl,e),this.#r.
extend(this.deadline.mono),!this.left())throw this.lossError();return this.expiresAt()}lose(e){this.hasEnded||this.#m("l\
ost",this.createLostError(e))}handOver(){this.#m("handed over")}#m(e,n){this.hasEnded||(this.#e=e,this.loss=n,this.#r.cancel(),
e!=="released"&&this.cancelRenewal(),this.#t.holds.delete(this),this.onEnd?.(),this.#l?.(),n&&this.#f(n))}#f(e){try{this.#c?.
abort(e)}catch{}this.emit({type:"lost",reason:e.reason,error:e})}settled(){return new Promise(e=>{this.#l=e})}end(){if(this.
lose("closed"),!this.settings.outlastsClose&&!this.#a)return this.#p(this.#t.clock.monotonic()+this.settings.commandTimeout).
runQuietly()}keepFor(){let{minHold:e}=this.settings;return e===0?0:Math.max(0,Math.ceil(e-(this.#t.clock.monotonic()-this.#n)))}release(){
return this.#p().run()}releaseQuietly(){return this.#p().runQuietly()}#p(e){return this.#u(),this.#m("released"),this.#a??=
new go(this.#t,this,this.#s,this.#o,e),this.#a}signal(){return this.#u(),this.#c??=new AbortController,this.loss&&this.#c.
abort(this.loss),this.#c.signal}lossError(){return this.hasEnded?this.loss??this.createLostError("deleted",`it was alrea\
dy ${this.#e}`):this.createLostError("closed")}createLostError(e,n){let r=e==="closed"||e==="max-hold";return gi(this.keys.
name,e,{why:n,cause:!r&&this.#r.failure})}emit(e){let{emit:n,clock:r}=this.#t,{name:o}=this.keys;n?.({name:o,ms:r.monotonic()-
this.#n,attempts:1,owner:$(this.token),...e})}};var re=Symbol.for(`holdfast.lease.${qe}`),Sc=t=>Object(t)[re]?.();var Rc=({token:t})=>se(t)>1?"shared":"exclusive",wi={remaining:t=>Math.ceil(t.left()),extend:async(t,e)=>t.extend(e===void 0?
t.ttl:nn(e)),verify:t=>t.refresh("verify lock"),release:t=>t.release(),...mo(async t=>{await t.releaseQuietly()}),handOver(t){
if(!(t instanceof ae))throw new E("A multi-key lease cannot be handed over.");if(!t.usable())throw t.lossError();t.handOver();
let{keys:e,token:n,fence:r,ttl:o,wasQueued:s,settings:i}=t;return{name:e.name,token:n,fence:r,ttl:o,minHold:t.keepFor(),
fair:s||!!i.fair}},toJSON:t=>({name:t.keys.name,owner:$(t.token),mode:Rc(t),expiresAt:t.expiresAt()})},Xp=Reflect.ownKeys(
wi).map(t=>({name:t,method:wi[t]})),zp=Symbol.for("nodejs.util.inspect.custom"),Ei=class{constructor(e){Object.defineProperty(
this,re,{value:()=>e});for(let{name:n,method:r}of Xp)Object.defineProperty(this,n,{value:(...s)=>r(e,...s),writable:!0,configurable:!0})}[zp](){
return this[re]?wi.toJSON(this[re]()):{}}get name(){return this[re]().keys.name}get names(){let{names:e,keys:n}=this[re]();
return e??[n.name]}get token(){return this[re]().token}get owner(){return $(this[re]().token)}get mode(){return Rc(this[re]())}get fence(){
let{fence:e,keys:n}=this[re]();if(e)return e;throw new E('This lease has no fencing token because it was acquired with f\
ence: false, or restored without its "fence".',{lockName:n.name})}get expiresAt(){return this[re]().expiresAt()}get held(){
return this[re]().left()>0}get signal(){return this[re]().signal()}};function xt(t){return new Ei(t)}function Jp(t){if(typeof t=="function")return t;let e=De(t,"retry",Object.keys(Et)),{min:n=Et.min}=e,r={...Et,max:Math.max(
Et.max,n),...e};for(let[o,s]of Object.entries(r)){let i=o==="factor"?1:o==="max"?n:0;Vn(`retry.${o}`,s,s,i,o==="jitter"?
1:864e5,"a number")}return r}function Zp(t,e){if(typeof(Object(t).waitUntil??t)!="function"&&T(e,t,"a function, or an ob\
ject with a waitUntil method"),typeof t=="function"&&eh(t))throw new E("waitUntil cannot be called without its object. P\
ass the object instead: waitUntil: ctx.");return t}function eh(t){if(t.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.
test(String(t)))return!1;try{return t(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var Tc=(t,e)=>(n,r)=>H(
r,n,t,e),mn=(t,e)=>(n,r)=>t(n)?n:T(r,n,e),dn=mn(t=>typeof t=="boolean","a boolean"),Oc={ttl:nn,wait:Tc(0,1/0),maxOutage(t,e){
return tn(e,t),H(e,t,1,1/0)},maxAttempts:(t,e)=>Vn(e,t,Zr(t),1,1/0,"an integer"),retry:Jp,commandTimeout:Tc(1,864e5),renew:dn,
maxHold:t=>t,minHold(t,e){return typeof t=="string"&&tn(e,t),H(e,t,0,864e5)},fair:dn,fence:dn,owner:mn(t=>Pe(t,256),"a w\
ell-formed string of at most 256 bytes"),signal:mn(t=>t===null||typeof t.aborted=="boolean"&&typeof t.addEventListener==
"function","an AbortSignal"),waitUntil:Zp,mode:mn(t=>t==="exclusive"||t==="shared",'"exclusive" or "shared"'),limit:(t,e)=>Vn(
e,t,Zr(t),1,1/0,"an integer"),steal:dn},th={ifAvailable:dn,skipIfHeld:dn,prefix:mn(t=>Pe(t,1024),"a well-formed string o\
f at most 1024 bytes"),clock:t=>t,onEvent:mn(t=>typeof t=="function","a function")},nh=Object.keys(Oc),rh={};function fn(t,e=[]){
if(t===void 0)return rh;let n=De(t,"options",[...nh,...e]);for(let r in n){let o=Oc[r]??th[r];o&&(n[r]=o(n[r],r))}return n}function xc(t,e,n){fn(e);let o=(typeof t.ttl=="number"?`${t.ttl}ms`:t.ttl)??e?.ttl;return{...e,ttl:o,maxHold:oh(e?.maxHold??
n.maxHold,o),minHold:t.minHold??e?.minHold,fair:t.fair||e?.fair}}function oh(t,e){return t==null||e===void 0?t:Math.max(
H("maxHold",t,0,1/0),nn(e))}function Ac({token:t,fence:e,fair:n}){if(typeof t!="string"&&T("token",t,"the token of a lea\
se"),!oi(t))throw new E("The token was not created by holdfast. Pass the object that handOver() returned.");return e==null||
Number.isSafeInteger(e)&&e>0||T("fence",e,"a positive integer"),{token:t,fence:e??void 0,wasQueued:!!n}}function Eo(t){return async(...e)=>{try{await t(...e)}catch{}}}function vc(t){let e=typeof t=="string"&&Qe(t)>0;return H("grace",e?t:Object(t).grace??0,0,1/0)}async function bi(t,e,n){
let r=e.monotonic()+n;for(let o=n;t.size&&o>0;o=r-e.monotonic())await j(e,o,()=>Promise.allSettled([...t].map(i=>i.settled()))).
catch(()=>{})}async function ki(t,e){let n=[];for(let r of[...t])r.list===t&&n.push(r.end(e));await Promise.all(n)}async function Cc({
store:t,clock:e,waits:n,holds:r,cleanUps:o},s,i){await ki(n),await bi(n,e,i),t.close?.(),await bi(r,e,s),await ki(r);let a=e.
monotonic();await bi(o,e,i),await ki(o,a)}var sh=250,bo="force-release lock",ih=2**32;function ah(t,e,n){if(typeof e=="number"&&e<ih)return!0;if(typeof n!="object"||
n===null)return!1;if(typeof e!="object")return Symbol.iterator in n;let r=n;return typeof r.get=="function"&&r.get(e)===
t}function Pc(t,e,n){if(e===void 0||ah(t,e,n))return;let{owner:r,fence:o}=De(e,"holder",["owner","fence"]);return(o===void 0?
typeof r=="string"&&r!=="":Number.isSafeInteger(o))||T("holder",e,'an object with a non-empty "owner" or an integer "fen\
ce"'),{owner:r,fence:o}}async function Nc(t,e,n,r){if(!r)return Lc(t,e,n);let{store:o}=t,{owner:s,fence:i}=r,a=i!==void 0,
c=l=>o.query({keys:n,settings:e},l,a);if(s!==void 0){let l=await Je(t,e,n.name,bo,c),u=l.holders?.filter(([d])=>$(d)===s);
if(u?.length&&_c(l,i)){for(let[d]of u)await Je(t,e,n.name,bo,m=>o.release({keys:n,settings:e,token:d,isForced:!0},m));return!0}}
return Lc(t,e,n,async l=>{let u=await c(l);return ch(u,s)&&_c(u,i)})}function ch(t,e){return e===void 0?t.outcome==="hel\
d"||!!t.holders?.length:t.outcome==="held"&&t.owner===e}function _c(t,e){if(e===void 0)return!0;if(t.disputedFences?.includes(
e))throw new x({kind:"quorum",text:"the servers disagree about the fencing token",hint:'Check that all of them are runni\
ng, or identify the holder by its "owner" alone',refused:!1,retryable:!0});return t.fence===e}function lh(t){if(k(t).isBlocked)
return"blocked";throw t}async function Lc(t,e,n,r){let{store:o,tokens:s}=t,i={...e,fence:!0},a={keys:n,settings:i,token:s.
mint(i.owner,o.tag),isForced:!0};try{let c=await uh(t,a,r);return c&&await Je(t,i,n.name,bo,l=>o.release(a,l)),c}catch(c){
throw t.closing||ne(t,a),c}}async function uh(t,e,n){let{store:r,clock:o}=t,{settings:s}=e,{name:i}=e.keys,a=o.monotonic();
for(let c=1;;c++){let l=await Je(t,s,i,bo,d=>r.force(e,d,n).catch(lh));if(l==="blocked"){if(await ln(o,sh,new F),t.closing)
throw ie();a=o.monotonic();continue}if(l!=="busy")return l==="granted";let u=Math.round(o.monotonic()-a);if(t.closing||u>=
s.commandTimeout){let d=`Timed out after ${u} ms force-releasing lock ${JSON.stringify(i)} because its holder kept chang\
ing. Stop its callers first.`;throw new yt(d,{lockName:i,waited:u,attempts:c})}}}var dh=16;async function Si(t,e,n){let{name:r}=n,o=await Je(t,e,r,"query lock",y=>t.store.query({keys:n,settings:e},y)),
{outcome:s,left:i,owner:a,fence:c,waiters:l,holders:u=[]}=o,d=i<0?1/0:i,m=s==="free"?0:d,f=u.map(([y,g])=>({owner:$(y),fence:c,
remaining:g,mode:"shared"}));s==="held"&&f.push({owner:a||void 0,fence:c,remaining:m});let p=f.length>0,h={name:r,held:p,
kept:!p&&s!=="free",holders:f,remaining:m};return(l||e.fair&&l!==void 0)&&(h.waiting=l),h}async function*Ic(t,e,n){let r=new Set,
o=a=>Je(t,e,n,"list locks with prefix",c=>c(a)),s=[];async function i(){let a=s.splice(0).map(c=>Si(t,e,c));return await Promise.
allSettled(a),(await Promise.all(a)).filter(({remaining:c})=>c)}for await(let a of t.store.scan(n,o)){let c=zr(n,a.slice(
n.length));!c||r.has(a)||(r.add(a),s.push(c),s.length===dh&&(yield*await i()))}yield*await i()}var pn=class{size=0;#e;#t;add(e,n){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=n-6e4&&
this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:n,before:r,after:o}=e;n===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function Dc({length:t},e){return t<3?e:Object.defineProperties(e,{length:{value:t},constructor:{value:Function,writable:!0,
configurable:!0}})}async function et({clock:t,waits:e,closing:n},r,o,s){if(n)throw ie();if(r?.aborted)throw r.reason;let i=new F,a,c={until:o,
settled:async()=>a,end:()=>i.cancel(ie())},l=oo(r,()=>i.cancel(r?.reason));e.add(c,t.monotonic());try{a=s(i);let u=await a;
return i.throwIfCancelled(),u}catch(u){throw i.throwIfCancelled(),u}finally{l(),e.delete(c)}}var mh=16,fh=64,ph=.05;function qc(t,e,{steal:n,maxAttempts:r,maxOutage:o}){return t<=mh||n||r<1/0||o!==void 0?1:Math.min(
Math.max(e,1),fh)}function Mc({context:t,settings:e,began:n,requestsSent:r,holder:o},s){if(r>1||o)return!1;let i=t.clock.
monotonic(),a=i-n;return a>e.commandTimeout/4?!1:a<ph*Math.min(s-i,e.ttl)}async function Fc(t,e,n,r){let o=t.clock.monotonic(),
s=Math.min(n.commandTimeout,n.ttl/3,(r-o)/5);await et(t,n.signal,o+s,a=>(a.abandon=()=>{for(let c of e)c.end()},Promise.
all(e.map(c=>c.tryEarly(s)))));let i=e.filter(({outage:a})=>a.failure);return i[0]?.outage.onRetry(),t.store.transport?.
connection==="pool"?i.length>0:i.length<e.length&&i.some(({outage:a})=>a.failure?.isUnanswered)}var ko=t=>t>1e15;function z(t){return{mono:t.monotonic(),wall:t.now()}}var hh=/^(0|[1-9]\d{0,15})$/;function So(t){let e=typeof t=="strin\
g"&&hh.test(t)?Number(t):t;if(!(typeof e!="number"||!Number.isSafeInteger(e)))return e>=0?e:void 0}var Uc=t=>typeof t=="\
string"&&t[0]==="=";function yh(t){let e=So(t)??0;return e===1?["freed",-1,"","="]:ko(e)?["granted",Number.MAX_SAFE_INTEGER,
e,"="]:t}function Hc(t,{outcomes:e,texts:n,counted:r,timed:o},{mono:s,wall:i}){let a=Array.isArray(t)?t:yh(t);if(!Array.
isArray(a)||!e.includes(a[0]))throw X(t);let c=a[0],l=n?.[c]??"owner",u=r?.includes(c),d=gh(a,u?5:4);if(!d)throw X(l==="\
result"?[c]:t);let m={outcome:c,left:d.left,fence:d.fence,owner:void 0,mono:s,wall:i};return m[l]=d.text,u&&(m.waiters=d.
waiters),c===o?{...m,fence:void 0,serverTime:d.fence}:m}function gh(t,e){let[,n,r,o,s=0]=t;if(t.length!==e||!Uc(o))return;
let i=n===-1||n==="-1"?-1:So(n);if(i===void 0)return;let a=So(r);if(r!==""&&!a)return;let c=So(s);if(c!==void 0)return{left:i,
fence:a,text:o.slice(1),waiters:c}}function Ri(t){if(!Array.isArray(t)||!t.every(Uc))throw X(t);return t.map(e=>e.slice(
1))}function X(t){return new Error(`unexpected response: ${wt(`${JSON.stringify(t)}`).slice(0,80)}`)}var wh=100,Ro=class{names;keys;settings;#e;#t;#n;#r;#o;#s;#i;constructor(e,n,r){this.names=n.map(({name:o})=>o),this.#e=
e,this.#t=r,this.#s=new Tt(e);for(let o of r)o.onEnd=()=>this.#a(o);this.#n=r.find(o=>o.keys===n[0]),this.keys=this.#n.keys,
this.settings=this.#n.settings}#a(e){if(this.#r)return;this.#r=e;for(let o of this.#t)o.stopRenewing();let n=z(this.#e),
r=new Tt(this.#e);r.extend(n,this.expiresAt()-n.wall),this.#o=r}get token(){return this.#n.token}get fence(){return this.#n.
fence}get ttl(){return this.#n.ttl}get isFreed(){return this.#t.every(e=>e.isFreed)}left(){return this.#t.reduce((e,n)=>Math.
min(e,n.left()),1/0)}expiresAt(){return this.#o?Math.floor(this.#e.now()+this.#o.left()):this.#t.reduce((e,n)=>Math.min(
e,n.expiresAt()),1/0)}async#c(e){let n=this.#t.map(e);return await Promise.allSettled(n),Promise.all(n)}async refresh(e,n){
return this.left()?(await this.#c(r=>r.refresh(e,n)).catch(r=>{if(!this.#r)throw r}),this.left()>0):!1}async extend(e){if(!this.
left())throw this.lossError();if(await this.#c(n=>n.extend(e)).catch(n=>{throw this.#r?this.lossError():n}),!this.left())
throw this.lossError();return this.expiresAt()}async release(){return(await this.#c(n=>n.release())).every(Boolean)}async releaseQuietly(){
let e=await this.#c(n=>n.releaseQuietly());return e[this.#t.indexOf(this.#r)]??e.find(Boolean)}lossError(){return(this.#r??
this.#n).lossError()}#l(){this.#r||this.#s.left()>0||this.#s.extend(z(this.#e),Math.min(this.left(),wh))}signal(){if(this.#l(),
this.#i)return this.#i.signal;let e=new AbortController;this.#i=e;for(let n of new Set([this.#r??this.#n,...this.#t])){let r=n.
signal(),o=()=>e.abort(r.reason);r.aborted?o():r.addEventListener("abort",o)}return e.signal}};async function jc(t,e,n,{waitEndsAt:r,outageLimit:o}){let s=e.reduce((u,d)=>Math.max(u,d.fence),0),i=t.clock.monotonic(),
a=i+Eh(n,r-i),c=await bh(t,o,a,u=>et(t,n.signal,Math.min(a,u),d=>kh(t,e,s,{retriesEndAt:a,outageEndsAt:u},d)));for(let[u,
d]of e.entries())d.onExtendReply(c[u]),d.left()<=cn(n.ttl)&&d.lose("expired");let l=e.find(u=>u.hasEnded);return l?{loss:l.
lossError()}:{holds:e.map(u=>Sh(t,u,n,s))}}function Eh(t,e){let{commandTimeout:n,maxAttempts:r}=t,o=Ye(t)?1/0:e;return Math.
max(Math.min(o,r*n),n)}async function bh({clock:t},e,n,r){e.start(t.monotonic());try{for(;;){let o=e.endsAt;try{return await r(
o)}catch(s){if(!(Math.min(n,e.endsAt)>Math.max(o,t.monotonic())))throw s}}}finally{e.stop()}}function kh({store:t,clock:e},n,r,{
retriesEndAt:o,outageEndsAt:s},i){let a=t,c=n.map(d=>({hold:d,cancellation:new F})),l=()=>{let d=io();for(let{cancellation:m}of c)
m.cancel(d)};i.abandon=l;let u=c.map(({hold:d,cancellation:m})=>{let f={store:t,clock:e,name:d.keys.name,commandTimeout:Math.
min(d.settings.commandTimeout,s-e.monotonic()),until:Math.min(o,s),cancellation:m,purpose:"wait"};return ye(f,"acquire l\
ock",p=>a.join(d,r,p))});return Promise.all(u).finally(l)}function Sh(t,e,n,r){let o=e.left();e.handOver();let s={token:e.
token,fence:n.fence?r:void 0,wasQueued:e.wasQueued},i=new ae(t,e.keys,n,s),a=n.ttl-Me(n.ttl);return i.prolong({...z(t.clock),
left:Math.min(n.ttl,o+a)},o),i}var Rh=(t,e)=>t.lock<e.lock?-1:1,Wc=500,To=class{#e;#t;#n;#r;#o;#s;#i;#a=[];#c=[];#l=[];#u=!1;#d=!1;#m;constructor(e,n,r){
this.#e=e,this.#t=n,this.#n=r,this.#r={...r,minHold:0,maxHold:1/0,fence:!0,renew:!0},this.#o=e.clock.monotonic(),this.#s=
this.#o+(r.ifAvailable?0:r.wait),this.#i=new Ot(e,r)}run(){return this.#e.waits.add(this,this.#o),this.#m=this.#f(),this.#m}async#f(){
let{clock:e}=this.#e;try{for(;await this.#h();){let n={waitEndsAt:this.#s,outageLimit:this.#i},r=await jc(this.#e,this.#a,
this.#n,n);if("holds"in r)return new Ro(e,this.#t,r.holds);if(await this.#E(this.#s-e.monotonic()),e.monotonic()>=this.#s)
throw r.loss}await this.#E(2*this.#n.commandTimeout);return}catch(n){throw Dr(n,"TIMEOUT")?await this.#E(this.#p,this.#l).
catch(()=>{}):this.#w(),n}finally{this.#e.waits.delete(this)}}get#p(){return this.#l.length===0?Wc:Math.min(Wc,this.#n.commandTimeout)}async#h(){
let e=[...this.#t].sort(Rh),n=0;for(let r=0;r<e.length;r++){if(this.#c.length===0){let i=this.#d?1:qc(e.length,n,this.#n);
this.#c=e.slice(r,r+i).map(a=>this.#y(a)),this.#c.length>1&&(this.#d=await Fc(this.#e,this.#c,this.#n,this.#s))}let o=this.#c[0],
s=await an(o);if(!s)return!1;this.#c.shift(),this.#a.push(ae.granted(this.#e,o,s)),this.#u=!0,n=Mc(o,this.#s)?n+1:0}return!0}#y(e){
let n={calledAt:this.#o,mayOverrun:this.#u,outageLimit:this.#i,onBusy:()=>this.#g()};return new Ze(this.#e,e,this.#r,n)}#g(){
for(let e of this.#c.splice(1))e.leave(),this.#l.push(e.cleanedUp)}#w(e=[]){for(let r of this.#c.splice(0))r.leave();let n=this.#a.
splice(0).map(r=>r.releaseQuietly());return fe(this.#n.waitUntil,Promise.all([...n,...e]))}async#E(e,n){let{clock:r}=this.#e,
o=this.#w(n);e<=0||await et(this.#e,this.#n.signal,r.monotonic()+e,s=>j(r,e,()=>o,s).catch(()=>{}))}get until(){return this.#s}settled(){
return this.#m??Promise.resolve()}end(){}};var Bc=(t,e)=>`${t} =${e}`,Gc=t=>`${t} !`,Kc=t=>`${t} `;function Jn(t=""){let[e,n="",r=""]=/^([1-9]\d*) ([=!])/.exec(t)??
[];if(e)return{fence:n,kind:r,text:r==="="?t.slice(e.length):""}}var Oo="match('^([1-9]%d*) ([=!])')",Ti=(t="")=>Number.
parseInt(t,10)||0,Oi="match('^%d+')";var D=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${Le}

local function ms(number) return ('%.0f'):format(number) end

local function reply(outcome, left, fence, value)
  local holder_id, label
  if value then holder_id, label = value:${Qa} end
  return { outcome, left or -1, fence or '', '=' .. (holder_id and #holder_id == ${23} and label or '') }
end

-- Returns the lock's last fencing token, the record's items, and the mark of this token ID if it has one.
local function read_record(token_id)
  local last_fence, items = (call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = items:find(token_id, 1, true)
  return last_fence, items, at and items:sub(at - 1, at - 1)
end

-- Returns the next fencing token, which is at least the server time in microseconds, and how many ms it is ahead of it.\

local function next_fence(last_fence, time)
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last_fence) or 0) + 1, now)
  assert(fence < ${Number.MAX_SAFE_INTEGER+1}, 'the last fence of this name is too large')
  return ('%.0f'):format(fence), math.ceil((fence - now) / 1000)
end

-- Records a new last grant, which makes the previous one spent. The last two arguments come from next_fence.
local function record_grant(granted_id, items, record_ttl, fence, ahead)
  if items:sub(1, 1) == '${S}' then items = '${U}' .. items:sub(2) end
  call('SET', record, fence .. '${S}' .. granted_id .. items:sub(1, ${de}), 'PX', ms(ahead + record_ttl))
  return fence
end

-- Sets a key for the holder. If Redis is out of memory, PEXPIRE still works and lets the script's later writes through.\

local function write(key, value, ttl)
  if not pcall(call, 'SET', key, value, 'PX', ttl) then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,Zn=`
if not held or held == token or held == '${"?"}' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end

  -- A token that is in the record keeps its fencing token while it has the lock, and is spent afterwards.
  if record_ttl ~= '' then
    local last_fence, items, mark = read_record(id)
    if not mark then
      fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
    elseif held and mark == '${S}' then
      fence = last_fence
    else
      return reply('spent')
    end
  end

  -- Acquire a free lock, or confirm a reservation.
  if not held then
    call('SET', lock, token, 'PX', ttl)
  elseif held ~= token then
    write(lock, token, ttl)
  end
  return reply('granted', left, fence)
end
`,xi=`${Zn}
return reply(held:${Ur} and 'relayed' or 'busy', wants_time_left == '1' and call('PTTL', lock), '', held)`,Ai=`
local token, ttl, record_ttl, wants_time_left = unpack(ARGV)
${D}
-- A wait's first request usually finds the lock free, so SET NX saves a billed command. Polls and tries usually do not.\

local is_set = false
if wants_time_left == '1' and record_ttl ~= '' then
  local ok, status = pcall(call, 'SET', lock, token, 'NX', 'PX', ttl)
  is_set = ok and status
end

if is_set then
  local ok, fence = pcall(function()
    local last_fence, items, mark = read_record(id)
    if mark then return nil end
    return record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end)
  if ok and fence then return reply('granted', ttl, fence) end

  -- The token is spent or a command failed. Undo the SET, and let the general path report it.
  call('DEL', lock)
end

local held = call('GET', lock)
`,Qc=`${Ai}${xi}`,Vc=`
-- Before Redis 7, GT is an error.
if not pcall(call, 'PEXPIRE', lock, ttl, 'GT') then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,xo=`
local token, ttl = unpack(ARGV)
${D}
local held = call('GET', lock)
if held == token or held == '${"?"}' .. token then
  if ttl ~= '' then ${Vc} end

  -- Confirm a reservation, because some builds before 0.1.0 start work without doing so. This write may fail in
  -- verify() if Redis is out of memory.
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end

-- The token has lost the lock, so report how.
local mark = record and select(3, read_record(id))
if mark == '${V}' then return reply('forced', -1, '', held) end
if held and held ~= '${"."}' .. token then return reply('busy', -1, '', held) end
return reply('gone', -1, '', held)`,Yc=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${D}
if call('GET', lock) ~= token then return reply('gone') end
${Vc}
local last_fence, items = read_record(id)
if (tonumber(last_fence) or 0) < tonumber(fence) then
  call('SET', record, fence .. items, 'PX', ms(math.max(call('PTTL', record), tonumber(record_ttl))))
end
return reply('held', ttl)`,vi=`local held, kept = call('GET', lock), '${"."}' .. token
if held == token or held == '${"?"}' .. token then
  if keep_for == '0' then call('DEL', lock) else write(lock, kept, keep_for) end
  return reply('freed')
end

-- A duplicate of a release with minHold.
if held == kept then return reply('freed') end

-- The token does not hold the lock, and the record may say why.
local last_fence, items, mark = read_record(id)
if mark == '${V}' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone') end

-- Record the token as spent. The item of the last grant stays first.
local split = items:sub(1, 1) == '${S}' and ${Ve} or 0
local older = items:sub(split + 1, split + ${de-Ve})
local text = (last_fence == '' and 0 or last_fence) .. items:sub(1, split) .. '${U}' .. id .. older
write(record, text, ms(math.max(call('PTTL', record), tonumber(record_ttl))))

-- A full record may have evicted the token.
return reply(#items < ${Bn} and 'unrecorded' or 'gone')`,er=`
local token, keep_for, record_ttl = unpack(ARGV)
${D}
${vi}`,tr=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  -- Without the function, Redis 6.2 starts its error with "=[C]: -1:", which the client does not recognize.
  local ok, reason = pcall(function() redis.call('SET', KEYS[#KEYS], result, 'PX', result_ttl) end)
  if not ok then
    redis.call('DEL', KEYS[#KEYS])
    return { 'refused', -1, '', '=' .. (reason.err or reason) }
  end
end
`,Ci=`
local function notify_flight(successor)
  if not held:${Ht} then return end

  local stored = KEYS[4] and ARGV[#ARGV]:${Oo}
  if not stored and successor and successor:${Ht} then return end

  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * ${Kr} + KEYS[1]:byte(at)) % ${Qr} end
  redis.pcall('PUBLISH', ('${Gr}%d'):format(hash), stored and '${Vr}' or '${Jt}')
end
`,Xc=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${D}
local held = call('GET', lock)
local last_fence, items, mark = read_record(id)
if held == token then
  -- Finish an earlier copy that was stopped before it wrote the record, in which the old holder is still the last grant\
.
  -- Any other mark comes from an earlier attempt with the same token.
  if mark ~= '${S}' then
    items = items:gsub('%${S}', '${V}', 1)
    last_fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end
  return reply('granted', call('PTTL', lock), last_fence)
end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end

write(lock, token, ttl)
${Ci}
notify_flight()

-- Move the old holder to the front of the record. If only minHold kept its lock, it was not forced out.
local marker, old_id = held:${Ka}
if old_id and #old_id == ${23} then
  local at = items:find(old_id, 1, true)
  if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end
  local mark = marker == '${"."}' and '${U}' or '${V}'
  items = mark .. old_id .. items:gsub('%${S}', '${U}', 1)
end

local fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
return reply('granted', ttl, fence)`,zc=`
local wants_value, token = ARGV[1], ''
${D}
local held = call('GET', lock)

local function describe_lock()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:sub(1, 1) == '${"."}' then return reply('kept', left) end

  local fence = held:${Hr}
  if fence then return reply('shared', left, fence) end

  local holder_id = held:gsub('^%${"?"}', ''):${Le}
  local last_fence, _, mark = read_record(holder_id)
  return reply('held', left, #holder_id == ${23} and mark == '${S}' and last_fence, held)
end

local response = describe_lock()
if KEYS[3] then response[5] = call('ZCOUNT', KEYS[3], '0', '${te}') end
return response`,Fe=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '100', 'TYPE', 'string')
local response = { '=' .. page[1] }
for i, key in ipairs(page[2]) do response[i + 1] = '=' .. key end
return response`;var Th=["nextToken","nextTtl","forced","wantsFence"],oe={acquire:{kind:"acquire",args:["token","ttl","recordTtl","wantsT\
imeLeft"],outcomes:["granted","busy","relayed","spent"]},extend:{kind:"extend",args:["token","ttl"],outcomes:["held","go\
ne","forced","busy"]},release:{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["freed","gone","forced","un\
recorded"]},force:{kind:"force",args:["token","ttl","recordTtl","expected"],outcomes:["granted","busy","gone"]},query:{kind:"\
query",args:["wantsValue"],outcomes:["held","shared","kept","free"]},scan:{kind:"list",args:["cursor","pattern"],outcomes:[]},
join:{kind:"acquire",args:["token","ttl","recordTtl","fence"],outcomes:["held","gone"]},"queue-acquire":{kind:"acquire",
args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","spent","busy","waiting","watc\
h","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"queue-release":{kind:"release",args:["token",
"keepFor","recordTtl","address","nextToken","nextTtl"],outcomes:["freed","granted","gone","forced","unrecorded"]},"share\
d-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","sp\
ent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"shared-extend":{kind:"\
extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},"shared-release":{kind:"release",args:["token","k\
eepFor","recordTtl","address","forced"],outcomes:["freed","gone","forced","unrecorded"]},"shared-query":{kind:"query",args:[
"unused"],outcomes:[]},"quorum-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","wantsUptime"],outcomes:[
"granted","busy","spent"],texts:{granted:"run",busy:"value"}},"quorum-extend":{kind:"extend",args:["token","ttl"],outcomes:[
"held","gone","forced","busy"],timed:"gone"},"quorum-repair":{kind:"acquire",args:["token","ttl","recordTtl","fence","de\
adline"],outcomes:["held","gone"]},"quorum-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["free\
d","gone","forced","unrecorded"]},"quorum-query":{kind:"query",args:["unused"],outcomes:["held","free"],texts:{held:"val\
ue"}},"flight-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","failuresAfter","resultsAfter"],outcomes:[
"granted","busy","relayed","flying","spent","kept","failed"],texts:{kept:"result"}},"flight-query":{kind:"acquire",args:[
"wantsFence"],outcomes:["kept","failed","free"],texts:{kept:"result"}},"flight-store":{kind:"release",args:["token","res\
ultTtl","result"],outcomes:["held","gone"]},"result-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:[
"freed","gone","forced","unrecorded","refused"],texts:{refused:"reason"}},"result-queue-release":{kind:"release",args:["\
token","keepFor","recordTtl","address"],outcomes:["freed","granted","gone","forced","unrecorded","refused"],texts:{refused:"\
reason"}}};function q(t,e){let n=oe[t].args,r={};for(let[o,s]of n.entries())r[s]=e[o]??"";return r}function tt(t,e){let n=oe[t].
args,r=n.map(s=>Oh(e[s])),o=s=>r[s]===""&&Th.includes(n[s]);for(;o(r.length-1);)r.pop();return r}function Oh(t){return t===
void 0||t===!1?"":t===!0?"1":`${t}`}function Jc(t,{resultTtl:e,result:n}){return[...t,`${e}`,n]}function Zc(t){let[e="",
n=""]=t.slice(-2);return{releaseList:t.slice(0,-2),resultTtl:e,result:n}}var xh=oe["result-queue-release"],el=t=>t<1/0?t:void 0,nt=class{transport;clock;#e;#t=e=>{throw new x(me(this.transport,
e))};constructor(e,n,r){this.transport=e,this.clock=n,this.#e=r}script(e,n,r,o,{replies:s=oe[n],onLate:i}={}){let a=typeof o==
"function"?()=>tt(n,o()):tt(n,o);return this.run(e,this.#e[n],s,r,a,i)}run(e,n,r,o,s,i){let a=({reply:u,sentAt:d})=>Hc(u,
r,d),c;return e(u=>{let d=typeof s=="function"?s():s;return c=this.#n(()=>this.transport.eval(n,o,d,el(u))),c}).then(a,u=>{
let d=me(this.transport,u);throw i&&d.kind==="timeout"&&c.then(a).then(i,()=>{}),new x(d)})}#n(e){let n=z(this.clock);return e().
then(r=>({reply:r,sentAt:n}))}list(e,n,r,o){let s=this.#e[n],i=tt(n,o);return e(a=>this.transport.eval(s,r,i,el(a))).then(
Ri,this.#t)}set({keys:e,token:n,settings:r},o){let s={nx:!0,px:r.ttl};return o(a=>this.#n(()=>this.transport.set(e.lock,
n,s,a))).then(({reply:a,sentAt:{mono:c,wall:l}})=>{if(a!==null){if(a!=="OK")throw X(a);return{outcome:"granted",left:r.ttl,
fence:void 0,mono:c,wall:l}}},this.#t)}async acquire({keys:e,token:n,settings:r},{fence:o,wantsTimeLeft:s},i){let a={token:n,
ttl:r.ttl,recordTtl:o?r.recordTtl:void 0,wantsTimeLeft:s},c=await this.script(i,"acquire",[e.lock,e.record],a);if(c.outcome===
"granted"&&o!==!!c.fence)throw X([c.outcome]);return c}release(e,n,r,o,s){let i=this.#e[e],a=tt(e,o),c=l=>{if(!l)return this.
run(s,i,oe[e],r,a);let{value:u,ttl:d}=l,m=[...r,Zt+n.keys.lock],f=Jc(a,{resultTtl:d,result:u});return this.run(s,tr+i,xh,
m,f).then(p=>{if(p.outcome==="refused")throw new w(`${p.reason}`,{definitive:!0});return p}).catch(async p=>{let h=jr(me(
this.transport,p),u),{failure:y}=h;if(!y.refused||y.retryable)throw h;let g=await c(l.instead);return l.refused?.(y),g})};
return c(n.result?.())}async*scan(e,n){let r=`${e.replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let o of this.transport.nodes?.()??
[this.transport]){let s="0";do{let i=tt("scan",{cursor:s,pattern:r}),a=await n(()=>Ah(o,e,i).catch(this.#t));s=a.shift(),
yield*a}while(s!=="0")}}};function Ah(t,e,n){return t.connection==="single"?vh(t,e,n):Ch(t,e,n)}async function vh(t,e,n){
try{return Ao(await t.eval(Fe,[e],n))}catch(r){if(!ac(me(t,r)))throw r;return Ao(await t.eval(Fe,[],n))}}async function Ch(t,e,n){
try{return Ao(await t.eval(Fe,[],n))}catch(r){if(!ic(me(t,r)))throw r;return t.eval(Fe,[e],n).then(Ao,()=>{throw r})}}function Ao(t){
let e=Ri(t);if(!e.length)throw X(t);return e}var tl=`
local stored = redis.call('GET', KEYS[3]) or ''
local fence, kind = stored:${Oo}
`,nl=`
local function read_last_fence()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+') or 0)
  if known > 0 then return ('%.0f'):format(known) end

  local time = redis.call('TIME')
  return ('%.0f'):format(time[1] * 1000000 + time[2])
end
`,rl=`
local token, ttl, record_ttl, wants_time_left, failures_after, results_after = unpack(ARGV)
${tl}${nl}
-- Return what is stored if it is new enough.
local function is_newer(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '${"="}' and is_newer(results_after) then return { 'kept', -1, fence, stored:sub(#fence + 2) } end
if kind == '${"!"}' and is_newer(failures_after) then return { 'failed', -1, fence, '=' } end

-- Otherwise, try to become the caller that computes.
${D}
local held = call('GET', lock)
local function acquire() ${xi}
end
local response = acquire()
if response[1] == 'granted' then
  if kind == '${"!"}' then redis.call('DEL', KEYS[3]) end
  return response
end

-- Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
if results_after == '' then
  response[3] = read_last_fence()
elseif kind then
  response[3] = fence
end
if response[1] == 'relayed' and token:${Ht} and held:${Ht} then response[1] = 'flying' end
return response`,ol=`
local wants_last = ARGV[1]
${tl}${nl}
if wants_last == '1' then return { 'free', -1, read_last_fence(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
if kind == '${"!"}' then return { 'failed', -1, fence, '=' } end
return { 'kept', -1, fence, stored:sub(#fence + 2) }`,sl=`
local token, ttl, value = unpack(ARGV)
${D}
local stored_fence = tonumber((call('GET', KEYS[3]) or ''):${Oi} or 0)
local fence = tonumber(value:${Oi})
if stored_fence == fence then return reply('held') end
if stored_fence > fence or call('GET', lock) ~= token then return reply('gone') end

call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var nr=`
local queue, entry = KEYS[3], address .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last_fence, items, mark = read_record(id)

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function dequeue(entry, id)
  if call('ZREM', queue, entry, id) == 0 then return end
  if redis.pcall('ZCOUNT', queue, '0', '${te}') == 0 then call('DEL', queue) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that\

-- a long queue cannot block Redis.
local function first_waiter()
  for _ = 1, ${Yt} do
    local entry = call('ZRANGE', queue, '0', '0')[1] or ''
    local address, token = entry:match('^(%S+) (.*)$')
    if not token then return end

    local id, left = token:${Le}, math.floor((call('ZSCORE', queue, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${Gn} and not items:find(id, 1, true) then
      return { entry = entry, address = address, token = token, id = id, left = left }
    end
    dequeue(entry, id)
  end
end

-- Publishes the waiter's ID, unless it polls. Some builds before 0.1.0 need the fencing token after it.
local function wake(waiter, suffix)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id .. suffix) end
end

-- Hands the lock to the first waiter, unless that is this caller, and returns the lock's new value. The ? reserves the
-- lock until the waiter confirms, or a caller that releases and reacquires would always win. The reservation expires
-- with the waiter's entry, so the longer ago a waiter crashed, the less it delays the others.
local function hand_over()
  local waiter = first_waiter()
  if not waiter or waiter.token == token then return end

  dequeue(waiter.entry, waiter.id)
  local fence = record_grant(waiter.id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, '${"?"}' .. waiter.token, 'PX', ms(waiter.left))
  wake(waiter, ' ' .. fence)
  return '${"?"}' .. waiter.token
end
`,_i=`
if entry_ttl == '' then return reply('busy', left, '', held) end

-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', queue, '${Kn}')

-- Refresh the address, which keeps all of its entries alive.
local expires_at = now + entry_ttl + (address == id and 0 or ${Vt})
call('ZADD', queue, ('%.2f'):format(expires_at), address)

local ahead = call('ZRANK', queue, entry)
if not ahead then
  -- Remove expired addresses.
  call('ZREMRANGEBYSCORE', queue, '${te+1}', ms(now))

  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.\

  local began_at = now - ${Te} - (tonumber(waited) or 0)
  local back = waited == '' and call('ZREVRANGEBYSCORE', queue, '${te}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', queue, ms(math.max((back or 0) + 1, began_at)), entry)

  -- A queue that this script has created has no TTL yet.
  ahead = call('ZRANK', queue, entry)
  if ahead == 0 then call('PEXPIRE', queue, '${Kn}') end
end

if held:sub(1, 1) == '${"?"}' then return { 'handed', left, '', '=' .. held, ahead } end

-- The first waiter has to watch a holder whose release will not notify it.
local may_sleep = ahead > 0 or held:sub(1, 1) == '${"."}' or held:${Ur}
local response = reply(may_sleep and 'waiting' or 'watch', left, '', held)
response[5] = ahead
return response`,il=`
local function fast_grant(token, ttl, ...)
  -- The record must be empty or start with a timestamp and its grant, and the token must be new to it.
  local text, id = redis.call('GET', KEYS[2]) or '', token:${Le}
  if text ~= '' then
    if text:sub(${ue+1}, ${ue+1}) ~= '${S}' then return end
    if text:find(id, 1, true) then return end
  end

  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${ue})) or 0) then return end

  if ... then redis.call('ZREM', KEYS[3], ...) end
  local items = id .. text:sub(${ue+1}, ${ue+de}):gsub('%${S}', '${U}', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '${S}' .. items, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,al=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${il}
local held = redis.call('GET', KEYS[1])
local may_overtake = waited == '' and fair == ''

-- Grant without reading the queue if the lock is free and the caller may overtake, or if it is already the caller's.
if not held and may_overtake then
  local fence = fast_grant(token, ttl)
  if fence then return fence end
end
${D}
if held or may_overtake then ${Zn} end

${nr}
-- A token that is in the record but does not have the lock is spent.
if mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter. It stays free only if nobody is ahead of this caller.
if not held then held = hand_over() end
if not held then
  dequeue(entry, id)
  local fence = record_grant(id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end

local left = call('PTTL', lock)
${_i}`,Li=`
local token, keep_for, record_ttl, address, next_token, next_ttl = unpack(ARGV)
${il}
local held = redis.call('GET', KEYS[1])
local holds = held == token or held == '${"?"}' .. token
local frees = holds and keep_for == '0'
${Ci}
if frees then
  local first_entry, second_member = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))

  -- Nobody is waiting, so delete the lock. DEL returns 1.
  if not first_entry then
    notify_flight()
    return redis.call('DEL', KEYS[1])
  end

  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  if first_entry == address .. ' ' .. (next_token or '') then
    local fence = fast_grant(next_token, next_ttl, first_entry, address .. ' ' .. token)
    if fence then
      notify_flight(next_token)
      -- An entry contains a space, and an address does not.
      local has_entries = (second_member or ''):find(' ', 1, true)
      if not has_entries then redis.call('DEL', KEYS[3]) end
      return fence
    end
  end
end

${D}${nr}
-- With minHold, or when the first waiter gives up, no release may follow, so the next waiter must learn when the lock
-- expires.
local must_wake = not frees and (holds or call('ZRANK', queue, entry) == 0)
dequeue(entry, id)

-- Hand the lock over to the first live waiter.
local successor
if frees then successor = hand_over() end
if holds then notify_flight(successor) end
if successor then return ${1} end

-- Nobody got the lock, so the rest is an ordinary release.
if must_wake then wake(first_waiter(), '') end
${vi}`;var cl=`
local wants_uptime = ARGV[5]
local function acquire() ${Ai}${Zn}
  return { 'busy', wants_time_left == '1' and call('PTTL', lock) or -1, '', '=' .. held }
end
local response = acquire()
if response[1] ~= 'granted' or wants_uptime ~= '1' then return response end

-- The server may deny INFO.
local ok, info = pcall(redis.call, 'INFO', 'server')
if ok and type(info) == 'string' then
  local function info_field(name)
    local _, at = info:find(name, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  response[4] = '=' .. info_field('run_id:') .. ' ' .. info_field('uptime_in_seconds:')
end
return response`,ll=`
local function extend() ${xo}
end
local response = extend()

if response[1] == 'gone' then
  local time = redis.call('TIME')
  response[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return response`,ul=`
local token, ttl, record_ttl, agreed, deadline = unpack(ARGV)
-- Some versions of gopher-lua overwrite another local if these are a single assignment.
agreed = tonumber(agreed)
deadline = tonumber(deadline)
${D}
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last_fence, items, mark
if record_ttl ~= '' then last_fence, items, mark = read_record(id) end

-- Restore the lock.
local has_ended = mark == '${Kt}' or mark == '${V}'
if not held and ttl ~= '' and not has_ended and now <= deadline then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end

-- Make this token the last grant, with at least the agreed fencing token.
if record_ttl ~= '' then
  local recorded = tonumber(last_fence) or 0
  if mark ~= '${S}' or recorded < agreed then
    local fence = math.max(agreed, recorded)
    local at = mark and items:find(id, 1, true)
    if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end

    last_fence = ('%.0f'):format(fence)
    local text = last_fence .. '${S}' .. id .. items:gsub('%${S}', '${U}'):sub(1, ${de})
    call('SET', record, text, 'PX', ms(math.max(0, math.ceil((fence - now) / 1000)) + record_ttl))
  end
end
return reply('held', call('PTTL', lock), last_fence)`,dl=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${er}
end
local response = release()

-- Change the token's mark, unless it was forced out.
if record_ttl ~= '' and response[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${Le}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '${S}' or mark == '${U}' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. '${Kt}' .. text:sub(at), 'KEEPTTL')
  end
end
return response`,ml=`
local token = ''
${D}
local held = call('GET', lock)
if not held then return reply('free') end

local holder_id = held:${Le}
local last_fence, _, mark = read_record(holder_id)
return { 'held', call('PTTL', lock), #holder_id == ${23} and mark == '${S}' and last_fence or '', '=' .. held }`;var fl=t=>String(t).slice(1),pl=`
local held = call('GET', lock)
local shared_fence = held and held:${Hr}
local is_shared = type(shared_fence) == 'string'
local score = tonumber(call('ZSCORE', holders, token))
local is_active = score and score > now

-- A shared lock expires with its last holder, or with a score that the caller is about to write, if that is later.
local function set_expiry(next_score)
  local latest = call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  local left = math.ceil(math.max(tonumber(latest or now), next_score or 0)) - now
  if is_shared and left > 0 then call('PEXPIRE', lock, ms(left)) end
  call('PEXPIRE', holders, ms(math.max(0, left) + ${Oe}))
end
`,hl=`
local holders = KEYS[4]
${pl}
-- Skip the queue commands in the common case that there is no queue. A stopped script can leave one without a TTL.
if call('PTTL', queue) == -2 then
  first_waiter = function() end
  dequeue = first_waiter
end

-- Removes expired tokens, because some callers never release and others never confirm.
local function remove_expired() call('ZREMRANGEBYSCORE', holders, ms(${Oe} - now), ms(now - ${Oe})) end

-- Sets the score to -now + 0.25, which is written as -(now - 1).75.
local function mark_lost(other) call('ZADD', holders, ms(1 - now) .. '${fl(1-Xt)}', other) end

local function count_holders() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

-- Returns how many holders a token allows, including itself, or 0 if it wants an exclusive lock.
local function limit_of(other)
  local limit = other:${Va}
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Admits shared waiters from the front of the queue while their limits allow. It stops at 64, because each of them
-- admits more when it confirms. Returns true if no waiter is left ahead of this caller.
local function admit_waiters()
  for _ = 1, ${Br} do
    local waiter = first_waiter()
    if not waiter or waiter.token == token then return true end

    -- A waiter that is already a holder or a tombstone only loses its entry.
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and count_holders() >= limit_of(waiter.token) then return end

    dequeue(waiter.entry, waiter.id)
    if is_new then
      call('ZADD', holders, ms(now + waiter.left) .. '${fl(Qn)}', waiter.token)
      wake(waiter, ' ' .. shared_fence)
    end
  end
end
`,yl=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${D}${nr}${hl}
local function add_holder()
  remove_expired()
  score = now + ttl
  call('ZADD', holders, ms(score), token)
end

-- Grants a permit of a lock that is already shared. A duplicate request keeps its expiry.
local function grant_permit()
  local is_confirmed = score and score % 1 == 0
  if not is_confirmed then add_holder() end

  dequeue(entry, id)
  admit_waiters()
  set_expiry()
  return reply('granted', score - now, shared_fence)
end

-- Turns a free or reserved lock into a shared lock, with this caller as its first holder.
local function open_shared(fence)
  -- Any holders still listed lost the lock to a DEL or by force. Up to 1000 of them become tombstones, so that a
  -- delayed duplicate cannot admit them again, and the rest are removed.
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '${zt}')
  for _, other in ipairs(lost) do mark_lost(other) end
  if #lost == ${zt} then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end

  -- The holder comes first, so that a stopped script cannot leave a shared lock that nobody will release.
  add_holder()
  call('SET', lock, ${Xa}, 'PX', ttl)
  shared_fence = fence
  is_shared = true

  -- Without waiters, the lock already expires with its only holder.
  dequeue(entry, id)
  if first_waiter() then
    admit_waiters()
    set_expiry()
  else
    call('PEXPIRE', holders, ms(ttl + ${Oe}))
  end
  return reply('granted', score - now, shared_fence)
end

-- Confirm a lock that was handed over to this caller. It has its fencing token, unless the record was lost.
if held == '${"?"}' .. token then
  -- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
  call('PEXPIRE', lock, ttl)
  if mark == '${S}' then return open_shared(last_fence) end
  return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time)))
end

-- The caller was admitted from the queue, or this request is a duplicate.
if is_shared and is_active then return grant_permit() end

-- Any other token that is among the holders or in the record is spent.
if score or mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter, unless this caller may overtake.
local may_overtake = waited == '' and fair == ''
if not held and not may_overtake then held = hand_over() end
if not held then return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time))) end

-- Join the holders if a permit is left after the waiters ahead have theirs.
local left, limit = call('PTTL', lock), limit_of(token)
if is_shared then
  local is_next = admit_waiters()
  if is_next and count_holders() < limit then return grant_permit() end
  set_expiry()

  if count_holders() >= limit then
    -- A permit becomes available when this holder expires.
    local expires_at = call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')[2]
    left = math.floor(expires_at - now)
  end
end
${_i}`,gl=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${D}
local holders = KEYS[2]
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${pl}
if not held then return reply('gone') end
if not is_active then return reply('busy') end
if not is_shared then return reply('forced') end

if ttl and score < now + ttl then
  -- The score comes last, because the holder relies on it, so the keys must outlast it even if the script is stopped.
  -- PEXPIRE also works if Redis is out of memory, and lets the ZADD through.
  set_expiry(now + ttl)
  call('ZADD', holders, ms(now + ttl), token)
end
return reply('held', ttl or math.floor(score - now))`,wl=`
local token, keep_for, record_ttl, address, forced = unpack(ARGV)
${D}${nr}${hl}
-- Returns 'holding', 'lost' (to a DEL or by force), 'ended' (released or expired) or 'unknown'.
local function token_state()
  if held == '${"?"}' .. token then return 'holding' end
  if is_active then return is_shared and 'holding' or 'lost' end
  if not score then return 'unknown' end
  return score % 1 == ${Xt} and 'lost' or 'ended'
end

local state = token_state()
local holds = state == 'holding'
local was_first = call('ZRANK', queue, entry) == 0
remove_expired()
dequeue(entry, id)

-- Keep the permit for the rest of minHold. After the tombstone, a retry of a stopped script would no longer do that.
if holds and is_shared and keep_for ~= '0' then call('ZADD', holders, ms(now + keep_for), '${"."}' .. token) end

-- Leave a tombstone, even for an unknown token, whose acquire request may still arrive.
if state == 'lost' or (holds and forced == '1') then
  mark_lost(token)
else
  call('ZADD', holders, ms(-now), token)
end

-- A token with a tombstone checks for other holders too, because its first release may have been stopped here.
local was_last = holds
if is_shared then was_last = score and count_holders() == 0 end

if was_last then
  -- Hand the lock over, or delete it if nobody is waiting.
  local successor = hand_over()
  if not successor then call('DEL', lock) end
  call('PEXPIRE', holders, '${Oe}')
else
  -- Pass the permit on. With minHold, or when the first waiter gives up, no release may follow, so wake the next waiter\
.
  if holds then admit_waiters() end
  if keep_for ~= '0' or was_first then wake(first_waiter(), '') end
  set_expiry()
end

if holds then return reply('freed') end
if state == 'ended' then return reply('gone') end
if state == 'lost' and held then return reply('forced') end
return reply('unrecorded')`,El=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '${zt}'\
)

local response = {}
for i = 1, #found, 2 do response[#response + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return response`;var rr={acquire:Qc,extend:xo,release:er,force:Xc,query:zc,scan:Fe,join:Yc,"queue-acquire":al,"queue-release":Li,"shared-\
acquire":yl,"shared-extend":gl,"shared-release":wl,"shared-query":El},Pi={"flight-acquire":rl,"flight-query":ol,"flight-\
store":sl},or={...rr,"quorum-acquire":cl,"quorum-extend":ll,"quorum-repair":ul,"quorum-release":dl,"quorum-query":ml,...Pi,
"result-release":tr+er,"result-queue-release":tr+Li},rt=new Map(Object.entries(or).map(([t,e])=>[e,t]));var yn=1e3,_h=3e4,bl=1e4,Lh=3,Ph={message:"releases send no notifications, so each handover takes up to a second",hint:"\
Let scripts use PUBLISH (ACL: +publish &holdfast:*), or pass { wakeups: false } to the adapter"},Co=class{transport;background;shared=new Map;misses=0;#e;#t=!1;constructor(e,n,r){
this.transport=e,this.background=n,this.#e=r}listen(e,n){let r=this.shared.get(e)??new Ni(this,e);return this.transport.
sharesProcess&&this.shared.set(e,r),r.add(n),r}report(e,n){n&&!this.#t&&this.#n(e,"subscribe to",n),this.#t=!!n}countMiss(e){
this.misses++,this.misses===Lh&&(Rt(this.transport).server||this.#n(e,"receive",Ph))}#n(e,n,r){let o=me(this.transport,r),
s=M(this,e.keys.name,`${n} notifications for lock`,o);ze({emit:this.#e,clock:this.background},e,{during:"acquire",error:s,
since:e.calledAt})}close(){for(let e of this.shared.values())e.close()}},Ni=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,n){
this.#e=e,this.name=n}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||yn}add(e){this.#t.add(
e)}delete(e){let{transport:n,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!n.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(_h,()=>this.close()))}subscribe(e){this.#i(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#c(e)}resubscribe(e){let{transport:n,background:r}=this.#e,o=r.monotonic();this.isSubscribed&&this.#e.countMiss(e),
!(!this.isSubscribed||!n.sharesProcess||o<this.#o)&&(this.#o=o+bl,this.#a(!0),this.#c(e))}close(){this.#i(),this.#a(),this.#r=
!1,this.#t.size||this.#e.shared.delete(this.name)}#i(){this.#s?.cancel(),this.#s=void 0}#a(e){this.#n?.(e),this.#n=void 0,
this.isSubscribed=!1}#c(e){let n=this.#e,r=()=>{};this.#n=r;let o=s=>{s&&(n.misses=0);for(let i of this.#t)i(s)};n.transport.
wakeups?.listen(this.name,o,e.keys.lock).then(s=>{let i=Eo(s);if(this.#n!==r)return i();this.#n=i,this.isSubscribed=!0,this.#r=
!1,n.report(e),o("")},s=>{this.#n===r&&(this.#a(),this.#r&&(this.#o=n.background.monotonic()+bl),this.#r=!0,n.report(e,s))})}};var sr=({caller:{keys:t,settings:e}})=>e.limit>1?Ne+t.lock:t.lock,_o=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,n){
this.#e=e,this.address=n}expect(e){this.#e.shared.has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.
listen(this.address,this.#s)),this.#t.set(e.id,e)}add(e){let n=this.#n.get(sr(e))??this.#o(e);n.entries.add(e),this.#r(e),
this.channel.subscribe(e.caller),n.first===e&&(n.heartbeat?.cancel(),n.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{n.heartbeat=void 0,n.first.caller.wake()}))}#o(e){let n=new Set([e]),r={entries:n,first:e,rest:n.values()};return r.
rest.next(),this.#n.set(sr(e),r),r}isFirst(e){return this.#n.get(sr(e))?.first===e}firstExclusive(e){return this.#n.get(
e)?.first}remove(e){if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#s);let n=this.#n.
get(sr(e));if(!n?.entries.delete(e)||n.first!==e)return;let r=n.rest.next().value;if(!r){n.heartbeat?.cancel(),this.#n.delete(
sr(e));return}n.first=r,n.isBehindExpired=!e.wasNotified&&e.ahead>=Yt,(e.wasGranted&&!e.wasNotified&&e.caller.settings.limit>
1||!n.heartbeat||!this.channel.isSubscribed)&&r.caller.wake()}onReleased(e){if(this.#n.size!==0)for(let n of[this.#n.get(
e),this.#n.get(Ne+e)])n?.isBehindExpired&&n.first.caller.wake()}wake(e){let n=this.#t.get(e);return n?.caller.wake(),n}#s=e=>{
let n=this.wake(e.split(" ")[0]);if(n&&(n.wasNotified=!0),!e)for(let{first:r}of this.#n.values())r.caller.wake()}};var Nh=1e3,Ih=10,Lo=class{runner;#e;#t;#n=-1/0;constructor(e,n){this.runner=e,this.#e=n}get arePermitted(){return this.runner.
clock.monotonic()>=this.#n}bypassOrRethrow(e){if(!sc(e))throw e;this.#n=this.runner.clock.monotonic()+Nh}localQueues(){if(this.#t)
return this.#t;let{clock:e,transport:n}=this.runner,r=new _o(this.#e,`holdfast:${btoa(String.fromCharCode(...e.randomBytes(
15)))}`);return n.sharesProcess&&(this.#t=r),r}async release(e,n){let{keys:r,token:o,settings:s,address:i=this.#t?.address??
N(o)}=e,{recordTtl:a}=s,c=e.keepFor?.()??0;if(se(o)>1){let m={token:o,keepFor:c,recordTtl:a,address:i,forced:e.isForced},
{outcome:f}=await this.runner.release("shared-release",e,en(r),m,n);return f==="freed"&&this.#t?.onReleased(r.lock),f}let l=this.#t?.
firstExclusive(r.lock),u={token:o,keepFor:c,recordTtl:a,address:i,nextToken:l?.token,nextTtl:l?.caller.settings.ttl},d=await this.
runner.release("queue-release",e,kt(r),u,n);if(d.outcome==="freed"&&this.#t?.onReleased(r.lock),l&&d.outcome==="granted"){
this.#r(l,d,s.commandTimeout);for(let m=0;m<Ih;m++)await void 0}return d.outcome==="unrecorded"&&!s.fence?"gone":d.outcome}#r(e,n,r){
this.runner.clock.monotonic()-n.mono<=r&&(e.grant=n),e.wasNotified=!0,e.caller.wake()}};var Ii=5e3,Dh=80,Po=15,qh=.7,Mh=.25,Fh=1.5,$h=1/4,Uh=1e3,Hh=1/12,No=class{next=0;#e;#t=0;#n;#r=Dh;#o=0;#s;constructor(e){
this.#e=e,this.#n=e.began;let{limit:n}=e.settings;this.#s=n<1/0?Po/n:Po}after(e,n){let{fair:r}=this.#e.settings;this.#a(
e,n);let o=Math.max(this.#s,Math.min(Po,this.#r/2)),s=e>0?qh*e:Mh,i=r?s*this.#r:Po+o*e,a=(n-this.#n)/4,c=r&&e?Ii:this.#e.
pause(),l=Math.max(i,a,this.#i(n)),u=Math.min(l,c,this.next+yn);return this.next=Math.max(0,Math.ceil(2*u)||0),u}#i(e){let{
calledAt:n,settings:r}=this.#e,o=(this.#t+1)*this.#o,s=n+r.wait-e,i=Math.min(o,s);return Math.min($h*i,Uh)}#a(e,n){let r=this.#t-
e;if(this.#t=e,r<=0)return;let o=(n-this.#n)/r;this.#r=Math.max(this.#s,Math.min(o,Fh*this.#r)),this.#o=Math.min(o,this.#o+
Hh*o),this.#n=n}};var ir=class{caller;token;id;wasNotified=!1;wasGranted=!1;ahead=0;grant;needsMessageUntil=-1/0;schedule;constructor(e){this.
caller=e,this.token=e.token,this.id=N(this.token)}};var jh=1e3,Wh=void 0,Bh=Qt-bt+yn,Io=class{#e;#t;#n=!1;#r=!1;#o;#s;constructor(e,n){this.#e=e,this.#t=n}get tag(){return this.#e.
settings.fair?":":void 0}get longestPause(){return this.#r?yn:1/0}get#i(){return!!this.#t.runner.transport.wakeups&&this.#e.
settings.fair!==!1}get#a(){let{fair:e,limit:n}=this.#e.settings;return e||n>1}attempt(e){return!this.#e.triesSetFirst||this.#a?
this.#l(e):this.#t.runner.set(this.#e,e).then(n=>n??this.#l(e))}leave(){let e=this.#o;if(e)return this.#o=void 0,this.#s?.
remove(e),this.#m(e)}get#c(){let{waits:e,settings:n}=this.#e;return e?n.fair||this.#i||this.#n:!1}#l(e){return this.#c?this.#a?
this.#u(e):this.#t.arePermitted?this.#u(e).catch(n=>(this.#t.bypassOrRethrow(n),this.poll(e))):this.poll(e):this.poll(e)}async poll(e){
let n=this.#e,{wantsTimeLeft:r,settings:o}=n,s;return this.#a?s=await this.#f(new ir(n),Wh,e):s=await this.#t.runner.acquire(
n,{fence:o.fence,wantsTimeLeft:r},e),(s.outcome==="relayed"||o.limit>1)&&!o.acceptsStarvation&&(this.#n=s.mono-n.began>=
jh),s.neverExpires=r&&s.left<0,s.wasQueued=this.#r,s.address=this.#o&&this.#m(this.#o),s}#u(e){let n=this.#d();if(n.grant)
return Promise.resolve(this.#y(n,n.grant));let r=this.#s?bt:Math.min(bt+(n.schedule?.next??0),Qt);return this.#f(n,r,e)}#d(){
return this.#o?.token===this.#e.token?this.#o:(this.leave(),this.#s=this.#i?this.#t.localQueues():void 0,this.#o=new ir(
this.#e),this.#s?.expect(this.#o),this.#o)}#m(e){return this.#s?.address??e.id}async#f(e,n,r){let{runner:o}=this.#t,{keys:s,
settings:i,began:a}=this.#e,c=i.limit>1,l=c?"shared-acquire":"queue-acquire",u=c?en(s):kt(s),d=()=>({token:e.token,ttl:i.
ttl,recordTtl:i.recordTtl,address:this.#m(e),entryTtl:n,waited:this.#r?Math.round(o.clock.monotonic()-a):void 0,fair:i.fair}),
m=await o.script(r,l,u,d);return m.outcome==="granted"?this.#y(e,m):m.outcome==="busy"||m.outcome==="spent"?m:this.#p(e,
m)}#p(e,n){let{clock:r,transport:o}=this.#t.runner,{value:s}=n;s&&this.#s?.wake(N(_e(s))),this.#r=!0,e.ahead=n.waiters??
0,this.#s?.add(e);let i=this.#h(e,n,r.monotonic()),a=s?$(s):n.owner,c=n.left<0&&!Rt(o).server;return{...n,outcome:"busy",
owner:a,left:-1,pause:i,neverExpires:c}}#h(e,{outcome:n,left:r},o){let s=this.#s,i=e.ahead===0,a=i||!s||s.isFirst(e),l=(i||
a&&n==="handed")&&r>=0?r+1:1/0,u=s?.channel.isSubscribed&&n!=="watch";if(e.needsMessageUntil=u?o+l-1:-1/0,e.schedule??=new No(
this.#e),a&&!u){let m=this.#e.settings.fair?Bh:1/0;return Math.min(e.schedule.after(e.ahead,o),l,m)}let d=Math.max(Ii,s.
channel.heartbeat);return Math.min(d,l)}#y(e,n){if(!n.fence)throw X([n.outcome]);return this.#e.settings.fence||(n.fence=
void 0),n.wasQueued=this.#r,e.wasGranted=!0,!e.wasNotified&&n.mono<e.needsMessageUntil&&this.#s?.channel.resubscribe(this.#e),
n}};var Gh={replies:{...oe.query,counted:oe.query.outcomes}},Kh={replies:{outcomes:["held","free"],texts:{held:"value"}}},Do=class{transport;runner;channels;#e;constructor(e,n,r,o){
this.transport=e,this.runner=new nt(e,n,rr),this.channels=new Co(e,r,o),this.#e=new Lo(this.runner,this.channels)}get tag(){
return this.transport.wakeups&&this.#e.arePermitted?":":""}begin(e){return e.settings.steal?{attempt:n=>this.#o(e,n)}:new Io(
e,this.#e)}async extend({keys:e,token:n,fence:r},o,s,i){if(se(n)>1)return this.runner.script(s,"shared-extend",[e.lock,Ne+
e.lock],{token:n,ttl:o},{onLate:i});let a=(...l)=>this.runner.script(s,"extend",[e.lock,...l],{token:n,ttl:o},{onLate:i});
if(r)return a(e.record);let c=await a();return c.outcome==="held"?c:a(e.record).catch(()=>c)}join({keys:e,token:n,settings:r},o,s){
let{ttl:i,recordTtl:a}=r;return this.runner.script(s,"join",[e.lock,e.record],{token:n,ttl:i,recordTtl:a,fence:o})}release(e,n){
let{token:r,address:o,wasQueued:s,settings:i}=e;return se(r)>1?this.#e.release(e,n):!(Wa(r)||o||s||i.fair)||!this.#e.arePermitted?
this.#t(e,n):this.#e.release(e,n).catch(c=>(cc(c)||this.#e.bypassOrRethrow(c),this.#t(e,n)))}async#t(e,n){let{transport:r}=this,
{keys:o,token:s,settings:i}=e,a=e.keepFor?.()??0;if(r.deleteIf&&!a&&!Qh(e))try{if(await n(l=>r.deleteIf?.(o.lock,s,l))===
1)return"freed"}catch(l){let u=me(r,l);if(u.isRateLimited)throw new x(u)}let c={token:s,keepFor:a,recordTtl:i.fence?i.recordTtl:
void 0};return(await this.runner.release("release",e,[o.lock,o.record],c,n)).outcome}async query({keys:e},n){let r=await this.#n(
e,n);if(!kl(r))return Sl(r);let o=await this.#n(e,n);return!kl(o)||o.fence===r.fence?Sl(o):{...o,holders:[["",o.left]]}}async#n(e,n){
let r=()=>this.runner.script(n,"query",[e.lock,e.record],{wantsValue:!1}),o=()=>this.runner.script(n,"query",kt(e),{wantsValue:!1},
Gh).catch(a=>(this.#e.bypassOrRethrow(a),r())),s=await(this.#e.arePermitted?o():r());if(s.outcome!=="shared")return s;let i=await this.
runner.list(n,"shared-query",en(e),{});return{...s,holders:i.map(Vh)}}async force(e,n,r){return(await this.#r(e,n,r))?.outcome??
"free"}async#r({keys:e,token:n,settings:r},o,s){let{lock:i,record:a}=e,c=await this.runner.script(o,"query",[i,a],{wantsValue:!0},
Kh);if(c.outcome==="free"||s&&c.value!==n&&!await s(o))return;let{ttl:l,recordTtl:u}=r;return this.runner.script(o,"forc\
e",[i,a],{token:n,ttl:l,recordTtl:u,expected:c.value})}async#o(e,n){let r=await this.#r(e,n);(!r||r.outcome==="gone")&&(r=
await this.runner.acquire(e,{fence:!0,wantsTimeLeft:!1},n));let o=e.settings.fence?r.fence:void 0;return{...r,fence:o,left:r.
outcome==="granted"?r.left:-1,wasQueued:!0,pause:0}}scan(e,n){return this.runner.scan(e,n)}close(){this.channels.close()}};
function Qh({result:t,isInDoubt:e,isCleanup:n=!1,settings:r}){return t||e?!0:n&&r.fence}function Vh(t){let[,e,n]=/^(\d+) (.+)$/s.
exec(t)??[];if(!n)throw X(t);return[n,Number(e)]}function kl({holders:t}){return t?.length===0}function Sl(t){return t.holders?
{...t,holders:t.holders.filter(([e])=>!Be(e))}:t}var xl=["skipIfHeld","ifAvailable"],Rl=1e4,Di={renews:!0,extraOptions:xl},qo={renews:!1};function Yh(t,e){let n=fn(e,["p\
refix","clock","onEvent"]),{clock:r=$a,onEvent:o}=n,s=hc(r);Tl(t)&&ro(t);let i={revision:qe,tokens:new Mr(r),clock:r,background:s,
emit:o&&Eo(o),waits:new pn,holds:new pn,cleanUps:new pn,closing:void 0},a=Tl(t)?t.open(i):new Do(qr(t),r,s,i.emit);return Al(
Object.assign(i,{store:a}),n)}function Tl(t){return!!Object(t).majority}function Ol(t,e,n){if(typeof e=="function"||typeof n==
"function")throw new E(`${t}() does not take a callback. Use request(name, options, callback), which also releases the l\
ock.`);Jr(t,e,xl,`${t==="acquire"?"Use tryAcquire(), which":"Remove it, because tryAcquire() always"} resolves to null i\
f the lock is held.`)}async function Xh(t,e,n,r){let o=await qi(t,e,n);if(!o)return n.skipIfHeld?void 0:r(null);let s;try{
s=await r(xt(o))}catch(a){throw await o.releaseQuietly(),yo(a,o.signal())}let i=await o.releaseQuietly();if(i)throw ho(i,
s);return s}function qi(t,e,n){if(Array.isArray(e))return new To(t,e,n).run();let r=new Ze(t,e,n);return an(r).then(o=>{
if(o)return ae.granted(t,r,o)})}function Al(t,e){let{prefix:n="lock:"}=e,{store:r}=t,o=eo(e,Di),s=eo(e,qo);function i(m,f){
if(t.closing)throw ie();let p=f.renews?o:s;return m!==void 0&&(p=eo({...e,...fn(m,f.extraOptions)},f)),r.check?.(p),p}function a(){
if(t.closing)throw ie();return s}let c=m=>nc(n,m);function l(m,{limit:f}){if(!Array.isArray(m))return c(m);let p=[...new Set(
m)];if(p.length>Rl)throw new E(`A call can lock at most ${Rl} names, but got ${p.length}. Lock them in smaller batches, \
or use one name for all of them.`);let h=p.map(c),[y]=h;if(!y)throw new E("The array of lock names is empty. Pass at lea\
st one name.");if(h.length===1)return y;if(f>1)throw new E('A multi-key lock does not support "limit" or mode: "shared".');
if(!r.join)throw new E("A quorum does not support multi-key locks. Use a single server.");return h}async function u(m,f,p,h){
if(typeof p!="function"&&T("callback",p,"a function"),h!==void 0)throw new E("Options go before the callback: request(na\
me, options, callback).");let y=i(f,Di),g=l(m,y);return await fe(y.waitUntil,Xh(t,g,y,p))}let d={[mi]:()=>({context:t,settingsFor:i,
keysFor:c}),request(m,f,p){return typeof f=="function"?u(m,void 0,f,p):u(m,f,p)},async acquire(m,f,p){Ol("acquire",f,p);
let h=i(f,qo),y=await qi(t,l(m,h),h);return xt(y)},async tryAcquire(m,f,p){Ol("tryAcquire",f,p);let h={...i(f,qo),ifAvailable:!0},
y=await qi(t,l(m,h),h);return y?xt(y):null},query:async m=>Si(t,a(),c(m)),async*list(){yield*Ic(t,a(),n)},restore(m,f){let p=Object(
m),h=i(xc(p,f,e),qo);return xt(new ae(t,c(p.name),h,Ac(p)))},async forceRelease(m,f,p){let h=Pc(m,f,p);return Nc(t,a(),c(
m),h)},wrap(m,f){typeof m!="function"&&Ie("The first argument of wrap()",m,"a function");let{name:p,...h}=f??{};return i(
h,Di),typeof p!="function"&&[p].flat().forEach(c),Dc(m,async function(...y){let g=typeof p=="function"?p(...y):p;return u(
g,h,R=>{if(R)return Reflect.apply(m,this,y)})})},withOptions:m=>Al(t,{...e,...fn(m)}),async close(m){let f=vc(m);if(t.closing)
return t.closing;let p=()=>{};return t.closing=new Promise(h=>{p=h}),p(Cc(t,f,s.commandTimeout)),t.closing},...mo(()=>d.
close())};return d}function O(t,e){return new w(t,{hint:e,definitive:!0})}function Z(t,e){return new w(t,{hint:e,kind:"permanent"})}var gn={
pattern:/spend(ing)? (cap|limit)/i,hint:"Raise the spending cap of this account"},wn="Use a shorter lock name or a small\
er result";function vl(t){let{call:e,isOpen:n,createScript:r}=Object(t);return typeof e=="function"?'For an ioredis client, use ior\
edis() from "holdfast/ioredis".':typeof n=="boolean"?'For a node-redis client, use nodeRedis() from "holdfast/node-redis\
".':typeof r=="function"?'For an @upstash/redis client, use upstash() from "holdfast/upstash".':'Create the client first\
, and pass it instead of its URL or options. If it is a mock, use memory() from "holdfast/memory".'}var Cl='the client h\
as a keyPrefix. Use a client without one and pass "prefix" to createLocks. Every key then contains that prefix, but not \
always at its start.';function ar(){return O("the client is not connected","Call connect(), or create a new client if th\
is one was closed")}function _l(){return O("the cluster is not connected yet","Await connect() or wait for the ready eve\
nt")}function Mi(t){let{message:e}=Object(t);return/the client is closed/i.test(e)?ar():/in subscriber mode|SUBSCRIBE .* allowed in this context/.
test(e)?O("the client is in subscriber mode","Use a separate client for pub/sub"):t}function Ll(t){let{message:e}=Object(
t);return/^(MOVED|ASK) /.test(e)?new w(`too many redirections: ${e}`,{hint:"Try again later"}):t}function $e(t){return t.options??{}}function Ue(t){return"nodes"in t}function Pl(t){return Ue(t)?t.nodes("master"):[t]}function Nl(t){
return Ue(t)?!1:$e(t).autoResendUnfulfilledCommands!==!1}var pe=5e3;function L(t,e=pe){let n,r=new Promise((o,s)=>{let i=()=>s(new Error(`no response within ${e} ms`));n=ot(setTimeout(
()=>{n=ot(setTimeout(i))},e))});return Promise.race([t,r]).finally(()=>clearTimeout(n))}async function Mo(t,e){let n=new AbortController,
r=setTimeout(()=>n.abort(),Math.min(t,2**31-1));try{return await e(n.signal)}catch(o){throw n.signal.aborted?new w(`no r\
esponse within ${t} ms`,{kind:"unanswered"}):o}finally{clearTimeout(r)}}function ot(t){return t.unref?.(),t}function En(){
return zh().catch(()=>new Promise(t=>setTimeout(t)))}function zh(){return new Promise(t=>{let{port1:e,port2:n}=new MessageChannel;
e.addEventListener("message",()=>{e.close(),n.close(),t()}),e.start(),n.postMessage(void 0)})}function Fo(t){let e=0,n,r=()=>{e=0,n?.uncork(),n=void 0};return()=>{e++,e===1&&Promise.resolve().then(r),e===2&&(n=t.stream,
n?.cork())}}var Jh={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1},Zh={connectTimeout:1e3,sentinelCommandTimeout:1e3,sentinelRetryStrategy:null},
ey=2500;function Fi(t,{onMessage:e,onEnded:n},r){let o=t.duplicate({...Jh,...r}),s=()=>o.stream?.unref?.();o.on("connect",
s),o.on("error",n),o.on("end",()=>n(new Error("the connection was closed"))),e&&o.on("message",e);function i(){o.status!==
"end"&&o.disconnect()}let a=o.connect();return setTimeout(s),{connection:()=>o,opened:a,close:i}}function ty(t,e){let n=t.
connector?.sentinelIterator?.sentinels??t.options?.sentinels,r=!1,o=!1,s;function i(u){s??=u,r&&e.onEnded(u)}let a=Fi(t,
{...e,onEnded:i},{...Zh,sentinels:n});async function c(){try{if(await L(a.opened,ey),s)throw s;r=!0}catch(u){a.close();let d=!o&&
ny(t);if(!d)throw s??u;a=Fi(t,e,d),await a.opened}}function l(){o=!0,a.close()}return{connection:()=>a.connection(),opened:c(),
close:l}}function ny({status:t,stream:e,options:n}){return t!=="ready"?void 0:{sentinels:null,host:e._host??e.remoteAddress,
port:e.remotePort,tls:e.encrypted?n?.tls:void 0}}function Il(t,e){let n=t;return n.options?.sentinels?ty(n,e):Fi(n,e)}function Dl(t,e){
let n=t[Math.floor(Math.random()*t.length)];if(!n)throw new Error("the cluster client has not discovered any nodes yet");
let{connection:r,opened:o,close:s}=Il(n,e);return{opened:o,subscribe:i=>r().subscribe(i),unsubscribe:i=>r().unsubscribe(
i),close:s}}function ql(t,e){let{connection:n,opened:r,close:o}=Il(t,{onEnded:e}),s;function i(a){return s??=Fo(n()),s(),
n().call(...a)}return{opened:r,send:i,close:o}}var bn="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";var ry=/^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_(CLIENT_INTERACTION_TIMEOUT|SERVER_SHUTDOWN))$/,
oy=[/^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,/^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
/^Received connection error `(Connection reset|Broken pipe|unexpected end of file|.*Fatal(Send|Receive)Error)/i,/^(D1_ERROR: )?(D1 DB reset because|Internal error .*D1 DB storage caused object to be reset|Cannot resolve D1 DB)/,
/^(D1_ERROR: )?Replica disconnected from primary/,/^(Connection reset by peer|Broken pipe) \(os error/],sy=/^(Network connection lost|fetch failed)/,
iy=[91,134,189,10107,11600,11602,13435,13436];function ee(t,e=3){let{name:n,code:r,errno:o,message:s,sourceError:i,cause:a=i}=Object(
t);return[r,o].some(c=>typeof c=="string"&&ry.test(c))?!0:n==="MongoServerError"||n==="MongoWriteConcernError"?iy.includes(
r):s==="client_idle_timeout"?!0:typeof s!="string"||/time(d )?out/i.test(s)?!1:n==="TypeError"?!Ut(t):oy.some(c=>c.test(
s))?!0:a?e>0&&ee(a,e-1):sy.test(s)}var st=class{#e;#t=new Map;begin(e){let n=this.#n(e)??this.#r(e);return n.count++,n}end(e){e.isOvertaken||(e.count--,e.count===
0&&this.#o(e))}onRelease(e){let n=this.#n(e);n&&(n.isOvertaken=!0,this.#o(n))}#n(e){return this.#e?.token===e?this.#e:this.#t.
size>0?this.#t.get(e):void 0}#r(e){let n={token:e,count:0,isOvertaken:!1};return this.#e?this.#t.set(e,n):this.#e=n,n}#o(e){
this.#e===e?this.#e=void 0:this.#t.delete(e.token)}};function $o(t){let e=rt.get(t);return e?oe[e].kind==="release":t===
bn}function kn(){return new w("the request was not sent because its lock was released",{kind:"overtaken",definitive:!0,retryAfter:1})}
function Ui(t,e){return!e?.isOvertaken||!ee(t)?t:new w("the request was not resent because its lock was released",{kind:"\
overtaken"})}var $l=Symbol.for("holdfast.refusedSelect"),Ul=Symbol.for("holdfast.timedOutSelect");function Hl(t){let e=Object.getPrototypeOf(
t);if(!e?.select||Object.hasOwn(t,"select")||Ue(t))return;let n=t.prevCondition??t.condition;function r(...o){let s=this.
status==="connect",i=o[0]===n?.select&&o[0]!==this.condition?.select;s||(n=this.condition);let a=e.select.apply(this,o);
return o.length>1?a:s||i?jl(this,a):a}Reflect.defineProperty(t,"select",{value:r,configurable:!0,writable:!0})}function jl(t,e){
let{stream:n}=t,r=e.catch(o=>{if(/^(BUSY|LOADING)/.test(o.message))ay(t,o);else if(/^Command timed out/.test(o.message))
cy(t,n);else throw o;throw r.catch(()=>{}),o});return r}function ay(t,e){t.stream[$l]=e.message,t.disconnect(!0)}function cy(t,e){
if(e[Ul]=Symbol(),t.stream!==e||!e.writable)return;let n=Object.getPrototypeOf(t).select.call(t,t.condition?.select);jl(
t,n).catch(()=>{})}function Ml(t){let e=t.stream?.[Ul];return typeof e=="symbol"?e:void 0}function Hi(t){let e=t.stream?.[$l];
return typeof e=="string"?e:void 0}function ji(t,e,n){if(Bl(t)||n&&ly(t))return Fl(t,e,n);let r=t.call(...e);return t.condition?.
select||$e(t).db?Wl(t,r,()=>Wi(t,e,n)):r}async function Wl(t,e,n){let r=Ml(t),o=await e;if(Hi(t))throw new Error("Redis \
was too busy to select the client's database");let s=Ml(t);return s&&s!==r?n():o}function Wi(t,e,n){return n?.isOvertaken?
Promise.reject(kn()):Wl(t,t.call(...e),()=>Wi(t,e,n))}function Bl({condition:t,prevCondition:e}){return typeof e?.select==
"number"&&e.select!==t?.select}function ly(t){return t.options?.enableAutoPipelining?Bl({prevCondition:t.prevCondition,condition:{
select:$e(t).db}}):!1}async function Fl(t,e,n){return await t.call("eval","return 1","0"),Wi(t,e,n)}var Uo=new Map,Gl=new WeakMap;async function uy(t){Uo.set(t,"");try{let e=await crypto.subtle.digest("SHA-1",new TextEncoder().
encode(t));Uo.set(t,Array.from(new Uint8Array(e),n=>n.toString(16).padStart(2,"0")).join(""))}catch{}}function He(t,e,n=new st){
let r=Gl.get(t)??new Set;Gl.set(t,r);function o(s){r.has(s)&&!Uo.has(s)&&uy(s),r.add(s)}return{async set(s,i,{px:a},c){let l=n.
begin(i);try{return await e(["SET",s,i,"NX","PX",String(a)],s,c,l)}catch(u){throw Ui(Mi(u),l)}finally{n.end(l)}},async eval(s,i,a,c){
let l=a[0]??"",u;$o(s)?n.onRelease(l):u=n.begin(l);let d=[String(i.length),...i,...a];try{let m=r.has(s)&&Uo.get(s);try{
if(m)return await e(["EVALSHA",m,...d],i[0],c,u)}catch(f){if(!/^(ERR )?NOSCRIPT/.test(f?.message??""))throw f;r.delete(s)}
if(u?.isOvertaken)throw kn();return o(s),await e(["EVAL",s,...d],i[0],c,u)}catch(m){throw Ui(Mi(m),u)}finally{u&&n.end(u)}}}}
function Kl(t){return t.length?t:[He({},()=>Promise.reject(_l()))]}var dy=1e3,Ql=new WeakMap,jo=class t{#e;#t=new Set;#n;#r;#o;#s;#i=0;static of(e,n){let r=Ql.get(e)??new t(n);return Ql.set(
e,r),r}constructor(e){this.#e=e}transport(e){let n=new st,r=He(this,(o,s,i,a)=>this.#c(()=>e(o,s,i,a),a,i),n);return{set:r.
set,eval:(o,s,i,a)=>this.#a(o)?(this.#i++,n.onRelease(i[0]??""),e(["EVAL",o,`${s.length}`,...s,...i],s[0])):r.eval(o,s,i,
a)}}explainTimeoutsOf(e){Object.defineProperty(e,"advice",{configurable:!0,get:()=>this.#o&&this.#e.isConnecting()?my(this.#o):
void 0,set(n){Object.defineProperty(this,"advice",{value:n,configurable:!0,enumerable:!0,writable:!0})}})}#a(e){return this.#e.
isConnecting()&&$o(e)&&this.#i<dy}#c(e,n,r=pe){if(!this.#e.isConnecting())return this.#i=0,this.#s?this.#u(e()):e();let o=Math.
min(r,this.#e.commandTimeout||1/0);return new Promise((s,i)=>{let c={requests:n,send:e,resolve:s,reject:i,timer:ot(setTimeout(
()=>this.#f(c).reject(this.#l()),o))};this.#t.add(c),this.#n?this.#d():this.#p()})}#l(){return this.#o?Ho(this.#o):this.#s?
Ho(this.#s,xe(this.#s).hint):Ho(void 0)}#u(e){return e.then(()=>{this.#s=void 0},n=>{C(n).includes("READONLY")&&(this.#s=
n)}),e}#d(){this.#r??=this.#e.watch(this.#p,this.#g)}#m(){this.#r?.(),this.#r=void 0}#f(e){return this.#t.delete(e),clearTimeout(
e.timer),e}#p=()=>{this.#m(),this.#n=void 0;for(let e of this.#t){if(e.requests?.isOvertaken){this.#f(e).reject(kn());continue}
let n=this.#h(e);if(this.#u(n).then(e.resolve,e.reject),this.#e.isConnecting()){this.#y(e,n);return}}this.#o=void 0};async#h(e){
return this.#f(e),e.send()}async#y(e,n){this.#n=e,this.#d();let r=()=>this.#n===e;await n.catch(o=>{r()&&this.#g(o)}),r()&&
this.#p()}#g=e=>{this.#o=e??this.#o,this.#e.failsWholeQueue?.(e)&&this.#w(Ho(e));let{kind:n,retryable:r,text:o,hint:s}=xe(
e);if(r&&n!=="configuration")return;let i=r?e:Z(o,s);this.#n?.reject(i),this.#w(i),this.#m()};#w(e){for(let n of this.#t)
this.#f(n).reject(e)}};function my(t){return`The client is not connected: ${Wt(C(t))}. ${on}`}function Ho(t,e=on){let n=`\
the client is not connected${t?`: ${C(t)}`:""}`;return new w(n,{definitive:!0,retryAfter:1,hint:e})}var Vl=500,Yl=["PUBLISH","holdfast:replicas",""],Xl="a proxy sends WAIT over a different connection than the write, so i\
t confirms nothing",Wo='Connect directly to a single primary or through Sentinel, or remove "replicas"',zl='Check that a\
ll replicas are connected and keeping up, including the old primary after a failover. Keep "replicas" at your number of \
replicas, because a lower one can admit a second holder';function Bi(t){return Array.isArray(t)?Object.fromEntries(t.flatMap(
(e,n)=>n%2?[]:[[e,t[n+1]]])):Object(t)}async function Jl(t){try{let[e,n]=await Promise.all([t(["HELLO"]),t(["HELLO"])]),
{id:r,mode:o,role:s}=Bi(e);if(o!=="standalone")throw O(`"replicas" does not support a server in ${o} mode`,Wo);if(r===void 0||
r!==Bi(n).id)throw O(Xl,Wo);if(s!=="master")throw new Error("READONLY this server is a replica");return await Promise.all(
[t(Yl),t(["WAIT","0","1"])]),r}catch(e){let{message:n}=Object(e);throw/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.
test(n)?O(`"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${n}`,`Grant this user +wait +publish &ho\
ldfast:*. ${Wo}`):e}}async function Bo(t,e,n){let r=[t(Yl),t(["WAIT",`${n}`,`${Vl}`]),t(["HELLO"])],[,o,s]=await Promise.
all(r).catch(i=>Promise.reject(Go(i)));if(Bi(s).id!==e)throw Z(Xl,Wo);return Number(o)}function Go(t){return new w("the \
replicas could not confirm the request",{cause:t,hint:zl})}function Zl(t,e,n=zl){let r=`only ${t} of ${e} required repli\
cas confirmed the request within ${Vl} ms`;return new w(r,{hint:n})}var Gi="holdfast.replicas",fy=`A replica is not connected, or was counted twice when it reconnected. Restore it, or if i\
t is gone for good or all your replicas are online, run DEL ${Gi} on the current primary`,py="A replica is loading its d\
ata, lagging or unreachable, or is listed twice because it reconnected. Run holdfast doctor",eu='set "replicas" to your \
number of replicas',hy=`local info = redis.call('INFO', 'replication')
local _, listed = info:gsub('state=online', '')
-- A replica whose machine has rebooted is listed twice, until its silent connection ends, so do not store that one.
-- It is still required while it is listed, because it may be another replica behind the same proxy.
local online = listed
for replica, lag, rest in info:gmatch('(ip=%S-,state=online)%S-lag=(%d+)()') do
  if tonumber(lag) > 1 and info:find(replica, rest, true) then online = online - 1 end
end
local id, connected = info:match('master_replid:(%w+)'), info:match('connected_slaves:(%d+)')
if not (id and connected) then return redis.error_reply('ERR INFO does not list them') end
local most, lastRun, lastId = (redis.call('GET', KEYS[1]) or ''):match('^(%d+) (%w+) (%w+)$')
most = tonumber(most or 0)
if id == lastId and online <= most then return { math.max(most, listed), id, connected } end
local run = redis.call('INFO', 'server'):match('run_id:(%w+)')
if id ~= lastId then
  local hasPreviousId = not info:find('second_repl_offset:-1', 1, true)
  -- Redis 6.2 lacks this field, but there only a former replica has a previous ID.
  local received = redis.call('INFO', 'stats'):match('total_net_repl_input_bytes:(%d+)')
  local wasReplica = received ~= '0' and (received or hasPreviousId)
  if wasReplica and (run ~= lastRun or hasPreviousId) then most = 0 end
end
most = math.max(most, online)
-- A full server allows SET only after another write.
redis.call('DEL', KEYS[1])
redis.call('SET', KEYS[1], most .. ' ' .. run .. ' ' .. id)
return { math.max(most, listed), id, connected }`;var yy=/NOPERM|ACL failure|user executing the script/i,gy=/unknown .*command|not allowed from script|INFO does not list/i;
async function wy(t){let e=await t(["EVAL",hy,"1",Gi]).catch(i=>{let{message:a}=Object(i),c=`could not count the replica\
s: ${a}`;throw yy.test(a)?Z(c,`Grant this user +info ~${Gi}, or ${eu}`):gy.test(a)?Z(c,`This server cannot support "all"\
, so ${eu}`):Go(i)}),[n,r,o]=e,s=Number(n);return{requiredForAll:s,replicationId:`${r}`,hint:Number(o)<s?fy:py}}async function tu(t,e,n){
let r=u=>Promise.all([wy(t),Bo(t,e,u)]),[{requiredForAll:o,replicationId:s,hint:i},a]=await r(n);if(o<=Math.max(n,a))return{
confirmed:a,requiredForAll:o,hint:i};let[c,l]=await r(o);if(c.replicationId!==s)throw Go(new Error("the server changed i\
ts role"));return{confirmed:l,requiredForAll:o,hint:c.hint}}async function nu(t){let e=await t.send(["CLIENT","INFO"]).catch(ou),n=/ db=(\d+)/.exec(`${e}`)?.[1],r=Number(t.configuredDatabase??
0),o=Number(n??t.getRecordedDatabase?.()??r);return{index:o,isConfigured:o===r,isConfirmed:n!==void 0}}async function ru(t,e){
if(e.isConfigured)return;let n=t(["SELECT",`${e.index}`]);await(e.isConfirmed?n:n.catch(ou))}function ou(t){if(!/^(ERR|NOPERM)/.
test(Object(t).message))throw t}var Ey=3e4,Ko=class{#e;#t=[];#n=!1;#r;#o;#s;#i=0;#a;constructor(e){this.#e=e}send(e,n,r=()=>n!==0){return new Promise((o,s)=>{
this.#t.push({args:e,replicas:n,needsConfirmation:r,resolve:o,reject:s}),this.#n||this.#c()})}async#c(){for(this.#n=!0,clearTimeout(
this.#a);this.#t.length;){let e=this.#t.splice(0);try{if(this.#e.isClosed())throw ar();await L(this.#l(this.#r??await this.#d(),
e))||this.#m()}catch(n){this.#m();for(let{reject:r}of e)r(n)}}this.#n=!1,this.#r&&(this.#a=ot(setTimeout(this.#m,Ey)))}async#l(e,n){
let r=n.map(({args:c})=>e.send(c)),o=this.#u(e.send,n),s=!1,i=n.map(async({replicas:c,needsConfirmation:l,resolve:u,reject:d},m)=>{
try{let f=await r[m];l(f)&&by(c,await o),u(f)}catch(f){s||=/^READONLY/.test(Object(f).message),d(f)}}),[a]=await Promise.
all([o.catch(()=>{}),...i]);return!s&&!!a&&a.confirmed>=su(n,a.requiredForAll)}async#u(e,n){let r=su(n,this.#i);if(!n.some(
({replicas:s})=>s==="all"))return{confirmed:r&&await Bo(e,this.#o,r),requiredForAll:0};let o=await tu(e,this.#o,r);return this.#i=
o.requiredForAll,o}async#d(){let e,n=this.#e.connect(r=>{e??=r,this.#r===n&&this.#m()});return this.#r=n,this.#e.client.
on?.("end",this.#m),await L(n.opened).catch(r=>Promise.reject(e??r)),this.#s??=await L(nu(this.#e)),await L(ru(n.send,this.#s)),
this.#o=await L(Jl(n.send)),n}#m=()=>{let e=this.#r;this.#r=void 0,this.#i=0,clearTimeout(this.#a),this.#e.client.off?.(
"end",this.#m),e?.close()}};function su(t,e){return t.reduce((n,{replicas:r})=>Math.max(n,r==="all"?e:r),0)}function by(t,{
confirmed:e,requiredForAll:n,hint:r}){let o=t==="all"?n:t;if(!(e>=o))throw Zl(e,o,t==="all"?r:void 0)}var iu=new WeakMap,ky={release:"never","shared-release":"never","queue-release":"if-granted","result-release":"always","\
result-queue-release":"always","flight-store":"always","quorum-release":"always","quorum-query":"always",query:"read","s\
hared-query":"read",scan:"read"};function au(t,e,{isSupported:n,advice:r}){if(e!=="all"&&(!Number.isSafeInteger(e)||e<0))
throw new TypeError(`${t}(): "replicas" must be a whole number (your number of replicas) or "all".`);if(e&&!n)throw new TypeError(
`${t}(): "replicas" needs a dedicated connection to a single primary. ${r}.`)}function cu(t,e,n){let r=iu.get(n.client)??
new Ko(n);iu.set(n.client,r);let o=new st,s=He(r,l=>r.send(l,e),o),i=He(r,l=>r.send(l,0),o),a=He(r,l=>r.send(l,e,u=>ko(Number(
u))),o);function c(l,u){let d=l===bn?"never":ky[rt.get(l)];return d==="if-granted"?q("queue-release",u).nextToken?a:i:d===
"never"?i:d==="read"?t:s}return{set:s.set,eval:(l,u,d,m)=>c(l,d).eval(l,u,d,m)}}async function lu(t,e){try{return await(t.options?.enableAutoPipelining?Sy(t,e):t.call(...e))}catch(n){throw/\bREADONLY\b/.
test(Object(n).message)&&t.refreshSlotsCache?.(),n}}async function Sy(t,e){let n=t.pipeline();n.call(...e);let r=await n.
exec(),[o,s]=r?.[0]??[new Error("the cluster did not respond")];if(o)throw Ll(o);return s}var Ry={SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function cr(t){let e=Fo(t);function n(r,o,s,i){if(t.status==="end")return Promise.
reject(ar());r[0]=Ry[r[0]],e();let a=r;return Ue(t)?lu(t,a):ji(t,a,i)}return Ki(t).transport(n)}function uu(t,e){return cu(
cr(t),e,{client:t,isClosed:()=>t.status==="end",send:n=>ji(t,n),configuredDatabase:$e(t).db,getRecordedDatabase:()=>t.condition?.
select,connect:n=>ql(t,n)})}function Ki(t){return jo.of(t,{isConnecting:()=>!!t.status&&t.status!=="ready"&&t.status!=="\
end",commandTimeout:$e(t).commandTimeout,failsWholeQueue:e=>Object(e).name==="MaxRetriesPerRequestError",watch(e,n){let r=()=>n(
Hi(t)??t.stream?.errored);return t.on?.("ready",e),t.on?.("close",r),()=>{t.off?.("ready",e),t.off?.("close",r)}}})}function Ty(t){return"slots"in t}function du(t){let{host:e,port:n}=$e(t);return`${e}:${n}`}function Oy(t){let e=t.status===
"ready"?t.nodes("master").map(du):[],n=new Map(e.map(r=>[r,{address:r}]));return t.slots.forEach(([r],o)=>{n.set(r,{address:r,
slot:o})}),[...n.values()]}async function xy(t,{address:e,slot:n}){let r=i=>t.nodes("master").find(a=>du(a)===i);r(e)||await new Promise(
i=>t.refreshSlotsCache(i));let o=n===void 0?void 0:t.slots[n]?.[0],s=r(e)??r(o);if(!s)throw new Error(`the cluster clien\
t has no connection to ${e}`);return s}function Ay(t,e){let n;return He(t,async r=>{let o=n??await xy(t,e),s=await o.call(
...r);return n=o,s})}function mu(t){return t.status==="end"||!Ty(t)?t.nodes("master").map(cr):Oy(t).map(e=>Ay(t,e))}var fu=new WeakMap;function Qo(t,e,n){let r=fu.get(t)??vy(e,n);return fu.set(t,r),r}function vy(t,{isRefusal:e,hintFor:n}){
let r=new Map,o,s,i=0,a;async function c(){s=void 0;let h=g=>l(y,g),y={subscriber:void 0,isOpen:!1,onEnded:h};o=y;try{if(y.
subscriber=t({onMessage:d,onEnded:h}),await L(y.subscriber.opened),o!==y)return;y.isOpen=!0;for(let g of r.keys())u(y,g)}catch(g){
h(g)}}function l(h,y){if(o!==h||(a=y??a,m(),!r.size))return;for(let R of r.values())e(Qi(y))&&R.confirmation.settle(y),R.
confirmation.settled&&(R.confirmation=pu());let g=Math.min(50*2**i,2e3)*(1-Math.random()/2);i++,s=ot(setTimeout(c,g))}async function u(h,y){
let g=r.get(y);try{if(await L(h.subscriber.subscribe(y)),h!==o)return;i=0,a=void 0,g.confirmation.settle()}catch(R){h.onEnded(
R)}}function d(h,y){let{listeners:g}=r.get(h)??{};for(let R of[...g??[]])g?.has(R)&&R(y)}function m(){clearTimeout(s),s=
void 0;let{subscriber:h}=o??{};o=void 0,h?.close()}function f(h,y){r.get(h)===y&&(r.delete(h),r.size?o?.isOpen&&o.subscriber.
unsubscribe(h).catch(()=>{}):m())}function p(h){let y={listeners:new Set,confirmation:pu()};return r.set(h,y),o?.isOpen?
u(o,h):!o&&!s&&(i=0,a=void 0,c()),y}return{async listen(h,y){let g=r.get(h)??p(h),R=ke=>y(ke);g.listeners.add(R);let be=()=>{
g.listeners.delete(R)&&!g.listeners.size&&f(h,g)};try{await L(g.confirmation.promise)}catch(ke){be();let K=(e(Qi(ke))?[ke]:
[ke,a]).map(Qi).filter(Boolean).join(", ").replace(/\.$/,""),$t=`${K}: pub/sub is unavailable, so waiters fall back to p\
olling`;throw new w($t,{hint:n(K)})}let Ft=o;return ke=>{be(),ke&&Ft===o&&Ft?.onEnded(void 0)}}}}function Qi(t){let{message:e,
code:n}=Object(t);return`${e||n||""}`}function pu(){let t=()=>{},e=new Promise((r,o)=>{t=s=>s===void 0?r():o(s)});e.catch(
()=>{});let n={settled:!1,promise:e,settle(r){n.settled=!0,t(r)}};return n}var Cy=[[/^(NOAUTH|WRONGPASS)/,"Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recr\
eate the client with the new password"],[/^NOPERM/,"Grant this user the ACL permissions +publish +subscribe +unsubscribe\
 &holdfast:*"],[/max .*(clients|connections)/,"Close some connections or raise maxclients"],[/(unknown|unsupported) command/i,
"This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter"],[/closed/i,"If a proxy does n\
ot support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients"],[/$/,"Check that Redis accept\
s another connection from this host (maxclients, URL, firewall)"]];function hu(t,e){return Qo(t,e,{isRefusal:n=>/^([A-Z]+|unsupported command) /.
test(n),hintFor:n=>Cy.find(([r])=>r.test(n))?.[1]})}function Vo(t){return{...t,deleteIf:async(e,n,r)=>Number(await t.eval(bn,[e],[n],r))}}var _y={clock:!0,commandTimeout:!0,fair:!0,fence:!0,ifAvailable:!0,limit:!0,maxAttempts:!0,maxHold:!0,maxOutage:!0,minHold:!0,
mode:!0,onEvent:!0,owner:!0,prefix:!0,renew:!0,retry:!0,signal:!0,skipIfHeld:!0,steal:!0,ttl:!0,wait:!0,waitUntil:!0},gu=new WeakMap;
function lr(t,e){return gu.set(e,t),Object.freeze(e)}function Yo(t,e){let n=gu.get(e);if(n)throw new TypeError(`${t}() d\
oes not accept the client's options. Pass them to ${n}.`)}var yu=t=>t.slice(0,4).toLowerCase();function ge(t,e,n){let r=Object.
keys(n),o=Object(e);if(r.some(d=>d in o))return;let s=Object.keys(o).filter(d=>o[d]!==void 0);if(s.length===0)return;let i=[
...r,"replicas"].map(yu),a=d=>Object.hasOwn(_y,d)||i.includes(yu(d)),c=typeof e=="string";if(!c&&!s.every(a))return;let l=c?
"a string as its options":`the option "${s[0]}"`,u=r.length>0?`Valid options: ${r.join(", ")}.`:"It takes only one argum\
ent.";throw new TypeError(`${t}() does not accept ${l}. ${u} Pass lock options such as "prefix" and "ttl" to createLocks\
().`)}var wu=3,Ly=32,Eu=64,Vi=class{minimum;#e;#t;#n=Eu;#r=0;constructor(e){this.minimum=Math.max(wu,e??0),this.#e=e?0:Ly,this.#t=
this.minimum}get resendsLeft(){return this.#t}get isServerDown(){return this.#t===0}onCommandStarted(){this.isServerDown||
this.#o(),this.#r++}onCommandEnded(){this.#r--}onResponse(){this.#s(this.minimum),this.#n=Math.min(this.#n+1,Eu)}onResend(){
this.#t--}#o(){let e=Math.min(this.#r,this.#e),n=this.minimum+this.#r+e;this.#s(Math.min(n,this.#t+wu));let r=Math.min(Math.
max(0,n-this.#t),this.#n);this.#n-=r,this.#t+=r}#s(e){this.#t=Math.max(this.#t,e)}},ur=class{#e;#t;#n;constructor({connections:e,
shouldResend:n}){this.#e=!!e,this.#t=n,this.#n=new Vi(e)}async send(e,n=pe){let r=this.#n;r.onCommandStarted();let o=this.#e?
r.minimum:r.resendsLeft,s=performance.now()+n,i;try{for(let a=0;;a++)try{let c=await e();return r.onResponse(),c}catch(c){
if(i??=c,a>=o||!this.#r(c,s))throw i;r.onResend()}}finally{r.onCommandEnded()}}#r(e,n){return this.#n.isServerDown||performance.
now()>n?!1:this.#t(e)}};function it(t,e){let n=new ur(e);return{...t,set:(r,o,s,i)=>n.send(()=>t.set(r,o,s,i),i),eval:(r,o,s,i)=>n.
send(()=>t.eval(r,o,s,i),i)}}function xA(t,e={}){let{wakeups:n=!0,replicas:r=0}=e;Py(t,e),Hl(t);let o=r?uu(t,r):cr(t),s=Vo(it(o,{connections:1,shouldResend:ee}));
return s.sharesProcess=!0,Ki(t).explainTimeoutsOf(s),!r&&Nl(t)&&(s.connection="single"),Ue(t)&&(s.nodes=()=>Kl(mu(t))),n&&
t.duplicate&&(s.wakeups=hu(t,i=>Dl(Pl(t),i))),s}function Py(t,e){if(typeof t?.call!="function")throw new TypeError(`iore\
dis() expects an ioredis Redis or Cluster client. ${vl(t)}`);if(Yo("ioredis",e),ge("ioredis",e,{wakeups:!0,replicas:!0}),
t.options?.keyPrefix)throw new TypeError(`ioredis(): ${Cl}`);let{replicas:n=0}=e;au("ioredis",n,{isSupported:!Ue(t)&&!!t.
duplicate,advice:"Use a Redis client, not a Cluster"})}var AA=lr("new Redis(url, clientOptions), or as the redisOptions \
of a Cluster",{socketTimeout:1e4,reconnectOnError:({message:t})=>t.includes("READONLY"),keepAlive:3e4,retryStrategy(t){return this?.
protocol!==void 0&&this.maxRetriesPerRequest===20&&(this.maxRetriesPerRequest=90),Math.min(t*50,800)+Math.random()*200},
sentinelCommandTimeout:5e3});var Xo=()=>Math.random().toString(36).slice(2,10);function zo(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"\
no-store"}:{}}var bu=()=>({"accept-language":`x-${Xo()}`}),dr=t=>`${t} /* ${Xo()} */`;var Ny=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/,Iy="local",ku='Check that "holdfast dev" is running and the U\
RL is correct';function Yi(t){return Ny.test(t)}function Su({url:t,token:e}){return e?.trim()===Iy&&Yi(String(t).trim())}function mr(t){return ti(t)||/^Upstash/.test(Object(t).name)||jn(t)?!1:xe(t).kind==="unknown"}function Ru(t){function e(n){
if(!mr(n))throw n;let{hint:r=ku,definitive:o}=Re(n);throw new w(C(n),{hint:r,definitive:o})}return{...t,set:(...n)=>t.set(
...n).catch(e),eval:(...n)=>t.eval(...n).catch(e)}}var Tu="#!lua flags=allow-key-locking",Ou=`
table.remove(ARGV) `;var Dy=/shebang|unexpected symbol near '#'/i;function Jo(t){let e=!0;return{...t,async eval(n,r,o,s){if(!(e&&r.length>0&&
!n.startsWith("#!")))return t.eval(n,r,o,s);try{let c=n.startsWith(`
`)?"":`
`;return await t.eval(Tu+c+n,r,o,s)}catch(c){if(!Dy.test(c.message))throw c}let a=await t.eval(n,r,o,s);return e=!1,a}}}var qy=["sendCommand","customCommand","send"];function Au(t){let e=t;return typeof e?.set!="function"?!1:typeof e.eval==
"function"||!("url"in e)}function vu(t){My(t);let n=Vo(Fy(Jo({set:(r,o,s)=>t.set(r,o,s).then(void 0,xu),eval:(r,o,s)=>t.
eval(r,o,s).then(void 0,xu)})));return it(n,{shouldResend:mr})}function My(t){if(typeof t.eval!="function")throw new TypeError(
'upstash(): this client has no eval(). If it is a mock, use memory() from "holdfast/memory".');if(qy.some(e=>e in t))throw new TypeError(
"upstash() expects { url, token } or an @upstash/redis client.")}function Fy(t){return{...t,eval:(e,n,r)=>t.eval(Ou+e,n,
[...r,Xo()])}}function xu(t){throw/\.map is not a function/.test(Object(t).message)?new w("the response had an error ins\
tead of results, as it does under a rate limit",{kind:"rate-limited",hint:"Send fewer requests. To see the error, use up\
stash({ url, token }) instead of the client"}):t}function Pu(t){if(!t)throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment variables of the Nod\
e.js process.");return{url:Cu(t,"UPSTASH_REDIS_REST_URL","KV_REST_API_URL"),token:Cu(t,"UPSTASH_REDIS_REST_TOKEN","KV_RE\
ST_API_TOKEN")}}function Cu(t,e,n){let r=_u(Lu(t,e))||_u(Lu(t,n));if(r)return r;throw new TypeError(`upstash.fromEnv(): \
neither ${e} nor ${n} is set. Set one of them. If the project has a cloudflare.config.ts, also declare it there.`)}function _u(t){
return typeof t=="string"?t.trim():t}function Lu(t,e){if($y(t))return t.get(e);try{return t[e]}catch(n){if(e in t||/^(NotCapable|PermissionDenied)$/.
test(Object(n).name))throw n;return}}function $y(t){try{return typeof t.get=="function"}catch{return!1}}var Uy=/^https?:\/\/[^\s@]+$/,Hy=/^[!#-&(-~]+$/;function Nu(t){Sn(t,"pass { url, token } or an @upstash/redis client");let{
allowHttp:e,timeout:n=1}=t,r=String(t.url).trim(),o=typeof t.token=="string"?t.token.trim():"";for(let i of["url","token"]){
let a=t[i];Sn(!a?.get,`"${i}" is a Secrets Store binding. Pass its value: await binding.get()`)}Sn(Uy.test(r),'"url" mus\
t be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel');let s=r.startsWith("https")||e||Yi(r);return Sn(
s,'http: would expose the token. Use https: or set "allowHttp"'),Sn(Hy.test(o),'"token" is empty or contains quotes or s\
paces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel'),Sn(n>=1,'"timeout" must be at least 1 (in millisec\
onds)'),{url:r,token:o}}function Sn(t,e){if(!t)throw new TypeError(`upstash(): ${e}.`)}var jy=12;function Du(t,e){if(e==="")return t;let n=[e,encodeURIComponent(e)].map(s=>s.replace(/\W/g,"\\$&")).join("|");
if(e.length>=jy)return t.replace(new RegExp(n,"g"),"<secret>");let r=new RegExp(`(?<![A-Za-z])(?:${n})(?![A-Za-z])`,"g"),
o=t.replace(r,"<secret>");if(Iu(t,o))return o;for(let{index:s}of t.matchAll(r)){let i=t.replace(r,(a,c)=>c===s?a:"<secre\
t>");if(Iu(t,i))return i}return o}function Iu(t,e){let n=xe(t),r=xe(e);return n.hint===r.hint&&n.isRateLimited===r.isRateLimited}var Wy=408;function qu(t){let{url:e,token:n}=Nu(t);return(r,o=0)=>Mo(t.timeout??Math.max(pe,Math.round(o)),async s=>{let a=await(t.
fetch??fetch)(e,{method:"POST",headers:{authorization:`Bearer ${n}`,"content-type":"application/json",...bu()},body:JSON.
stringify(r),redirect:"manual",signal:s,...zo()});return By(a.status,await a.text(),n)})}function By(t,e,n){let r={};try{
r=JSON.parse(e)??{}}catch{}let{result:o,error:s}=r;if(t===200&&o!==void 0)return o;let i=Du(`${s??"the response is not f\
rom Upstash"}`,n),a=t===400&&s?i:`HTTP ${t}: ${i}`,c=t>400&&t<500&&t!==Wy;throw new w(a,{definitive:!!s&&c})}function Mu(t){let e=qu(t),r=it(Jo({set:(o,s,{px:i},a)=>e(["SET",o,s,"NX","PX",String(i)],a),eval:(o,s,i,a)=>e(["EVAL",o,
String(s.length),...s,...i],a)}),{shouldResend:mr});return r.deleteIf=Gy(e),t.subscribe&&(r.wakeups=t.subscribe(t)),Su(t)?
Ru(r):r}function Gy(t){let e=!0;return async(n,r,o)=>{if(!e)return 0;try{return await t(["DELEX",n,"IFEQ",r],o)}catch(s){
throw/unknown command|not available/i.test(s.message)&&(e=!1),s}}}var hv=Object.assign(Fu,{fromEnv:Ky});function Fu(t,e){if(t?.replicas)throw new TypeError('upstash(): "replicas" is not \
supported. Use ioredis() or nodeRedis(), which can send WAIT safely.');return ge("upstash",e,{}),Au(t)?vu(t):Mu(t)}function Ky(t,e){
let n=Pu(t),r=Fu({...e,...n});return ge("upstash.fromEnv",e,{fetch:!0,timeout:!0,subscribe:!0,allowHttp:!0}),r}var $u=([t,e],[n,r])=>e-r||(t<n?-1:t>n?1:0),at=class{#e;#t;constructor(e="[]"){this.#e=JSON.parse(e).sort($u),this.#t=new Map(
this.#e)}get size(){return this.#e.length}score(e){return this.#t.get(e)}rank(e){let n=this.score(e);return n===void 0?-1:
this.#n(r=>$u(r,[e,n])<0)}at(e){return this.#e.at(e)}slice(e){return this.#e.slice(e)}countUpTo(e){return this.#n(([,n])=>n<=
e)}set(e,n){this.delete(e),this.#t.set(e,n),this.#e.splice(this.rank(e),0,[e,n])}delete(e){let n=this.rank(e);return n>=
0&&this.#e.splice(n,1),this.#t.delete(e)}deleteRange(e,n){let r=this.#n(([,s])=>s<e),o=this.#e.splice(r,this.countUpTo(n)-
r);for(let[s]of o)this.#t.delete(s);return o.length}toJSON(){return this.#e}#n(e){let[n,r]=[0,this.size];for(;n<r;){let o=n+
r>>>1;e(this.#e[o])?n=o+1:r=o}return n}},Qy=/\[("[^"\\]*(?:\\.[^"\\]*)*")/g;function*Uu(t="[]"){for(let[,e=""]of t.matchAll(
Qy))yield JSON.parse(e)}var Rn=(t,e)=>t.getSorted?.(e)??new at(t.get(e));function Zo(t,e,n,r){n.size?t.setSorted?t.setSorted(e,n,r):t.set(e,JSON.
stringify(n),r):t.delete(e)}function es(t,e){let n=Math.floor(t)*1e3;return e>=n&&e<n+999?e+1:n}function b(t,e=-1,n="",r=""){return[t,e,n,`=${$(r)??""}`]}function ts([t,e,n,r],o){return[t,e,n,r,o]}var Xi=class t{lastFence;#e;constructor(e,n){this.lastFence=e,this.#e=n}get text(){return this.lastFence+this.#e}get isFull(){
return this.#e.length>=Bn}get allowsFastGrant(){return this.text===""||this.lastFence.length===ue&&this.#e[0]===S}markOf(e){
let n=this.#e.indexOf(N(e));return n<0?void 0:this.#e[n-1]}fenceOf(e){return e.length>=23&&this.#e.startsWith(S+N(e))?this.
lastFence:""}withFence(e){return new t(e,this.#e)}withGrant(e,n){let r=this.#e.replaceAll(S,U).slice(0,de);return new t(
String(n),r).withFirst(e,S)}withSpent(e){let n=this.#e[0]===S?Ve:0,r=this.#e.slice(n,n+de-Ve);return new t(this.lastFence||
"0",this.#e.slice(0,n)+U+N(e)+r)}withLastGrantForcedOut(){return new t(this.lastFence,this.#e.replace(S,V))}withFirst(e,n){
return new t(this.lastFence,n+N(e)+this.#e)}withMark(e,n){return this.#t(e,n+N(e))}without(e){return this.#t(e,"")}#t(e,n){
let r=this.#e.indexOf(N(e));return r<0?this:new t(this.lastFence,this.#e.slice(0,r-1)+n+this.#e.slice(r+23))}};function W(t=""){
let e=t.search(/\D|$/);return new Xi(t.slice(0,e),t.slice(e))}function Tn(t,e,n,r,o){let s=t.time(),i=Math.max(Number(n.
lastFence)+1,s);if(i>Number.MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");return t.set(
e,n.withGrant(r,i).text,Math.ceil((i-s)/1e3)+Number(o)),String(i)}function ns(t,[e,n],r,{token:o,ttl:s,recordTtl:i}){let a=r===o?t.pttl(e):Number(s),c="";if(i!==""){let l=W(t.get(n)),u=l.
markOf(o);if(!u)c=Tn(t,n,l,o,i);else if(r!==void 0&&u===S)c=l.lastFence;else return b("spent")}return r!==o&&t.set(e,o,a),
b("granted",a,c)}var rs=(t,[e],[n="",r])=>t.get(e)!==void 0?null:(t.set(e,n,Number(r)),"OK"),On=(t,e,n)=>{let[r]=e,{token:o,
wantsTimeLeft:s}=n,i=t.get(r);if(i===void 0||Ge(i,o))return ns(t,e,i,n);let a=$r(i)?"relayed":"busy";return b(a,s==="1"?
t.pttl(r):-1,"",i)},os=(t,[e,n],{token:r,ttl:o})=>{let s=t.get(e);return Ge(s,r)?(o&&t.prolong(e,Number(o)),s!==r&&t.set(
e,r,t.pttl(e)),b("held",o?Number(o):t.pttl(e))):W(t.get(n)).markOf(r)===V?b("forced",-1,"",s):s!==void 0&&s!=="."+r?b("b\
usy",-1,"",s):b("gone",-1,"",s)},Hu=(t,[e,n],{token:r,ttl:o,recordTtl:s,fence:i})=>{if(t.get(e)!==r)return b("gone");t.prolong(
e,Number(o));let a=W(t.get(n));return Number(a.lastFence)<Number(i)&&t.set(n,a.withFence(i).text,Math.max(t.pttl(n),Number(
s))),b("held",Number(o))},je=(t,[e,n],{token:r,keepFor:o,recordTtl:s})=>{let i=t.get(e);if(Ge(i,r))return o==="0"?t.delete(
e):t.set(e,"."+r,Number(o)),b("freed");if(i==="."+r)return b("freed");let a=W(t.get(n)),c=a.markOf(r);return c===V?b("fo\
rced"):c||!s?b("gone"):(t.set(n,a.withSpent(r).text,Math.max(t.pttl(n),Number(s))),b(a.isFull?"gone":"unrecorded"))};function zi(t,e,n="",r="",o=""){
if(!Ke(n))return;let s=Jn(o)!==void 0;!s&&Ke(r)||t.publish(Xr(e),s?Vr:Jt)}var ju=(t,[e,n],{token:r,ttl:o,recordTtl:s,expected:i})=>{
let a=t.get(e),c=W(t.get(n));if(a===r){if(c.markOf(r)===S)return b("granted",t.pttl(e),c.lastFence);let d=Tn(t,n,c.withLastGrantForcedOut(),
r,s);return b("granted",t.pttl(e),d)}if(a===void 0)return b("gone");if(a!==i)return b("busy",-1,"",a);let l=Ga(a);l&&(c=
c.without(l).withFirst(l,Be(a)?U:V));let u=Tn(t,n,c,r,s);return zi(t,e,a),t.set(e,r,Number(o)),b("granted",Number(o),u)},
Vy=(t,[e,n],{wantsValue:r})=>{let o=t.get(e);if(o===void 0)return b("free");let s=t.pttl(e);if(r==="1")return["held",s,"",
`=${o}`];if(Be(o))return b("kept",s);let i=jt(o);return i?b("shared",s,i):b("held",s,W(t.get(n)).fenceOf(_e(o)),o)},Wu=(t,e,n)=>{
let r=Vy(t,e,n);return e[2]?ts(r,Rn(t,e[2]).countUpTo(te)):r},Ji=(t="")=>t.slice(0,-1).replace(/\\(.)/gs,"$1"),Bu=(t,e,{
pattern:n})=>{let r=Ji(n);return["=0",...t.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]};function Gu(t,e){return String(Number(W(t.get(e)).lastFence)||t.time())}var Ku=(t,e,n)=>{let[r,o,s=""]=e,{token:i,failuresAfter:a,
resultsAfter:c}=n,{fence:l="",kind:u,text:d}=Jn(t.get(s))??{},m=p=>p!==""&&Number(l)>Number(p);if(u==="="&&m(c))return["\
kept",-1,l,`=${d}`];if(u==="!"&&m(a))return["failed",-1,l,"="];let f=On(t,[r,o],n);return f[0]==="granted"?(u==="!"&&t.delete(
s),f):(c===""?f[2]=Gu(t,o):u&&(f[2]=l),f[0]==="relayed"&&Ke(i)&&Ke(t.get(r))&&(f[0]="flying"),f)},Qu=(t,[,e,n=""],{wantsFence:r})=>{
if(r==="1")return["free",-1,Gu(t,e),"="];let{fence:o="",kind:s,text:i}=Jn(t.get(n))??{};return s?[s==="="?"kept":"failed",
-1,o,`=${i}`]:["free",-1,"","="]},Vu=(t,[e,,n=""],{token:r,resultTtl:o,result:s})=>{let i=Ti(t.get(n)),a=Ti(s);return i===
a?["held",-1,"","="]:i>a||t.get(e)!==r?["gone",-1,"","="]:(t.set(n,s,Number(o)),["held",-1,"","="])};var Yy=45e3,fr=class{#e;#t;members;constructor(e,n){if(this.#e=e,this.#t=n,this.members=Rn(e,n),!e.hasSubscriber)return;
let r=Math.floor(e.time()/1e3)+bt;for(let[o]of this.members.slice(this.length))e.hasSubscriber(o)&&this.members.set(o,r)}get length(){
return this.members.countUpTo(te)}score(e){return this.members.score(e)}save(e=this.#e.pttl(this.#t)){Zo(this.#e,this.#t,
this.members,e)}slackFor(e,n){let{queueSlack:r}=this.#e;if(!r)return 0;let o=this.members.size-this.length-(this.score(e)===
void 0?0:1);return Math.max(0,Math.min(o*r,Qt-n))}canSkipHeartbeat(e,n,r){if(this.#e.hasSubscriber?.(e))return this.#e.pttl(
this.#t)>Yy;if(this.slackFor(e,n)===0)return!1;let o=(this.score(e)??0)-r;return o>n&&o<Gn}remove(...e){let n=this.members.
size;for(let r of e)this.members.delete(r);this.members.size!==n&&(this.length||this.members.deleteRange(-1/0,1/0),this.
save())}};function Yu(t){let[,e,n]=/^(\S+) (.*)$/s.exec(t)??[];return e&&n?{address:e,token:n,id:N(n)}:void 0}function*ss(t){
for(let e of Uu(t)){let n=Yu(e);n&&(yield n)}}var ct=class{queue;now;entry;token;record;mark;#e;#t;#n;constructor(e,n,{token:r,
recordTtl:o,address:s}){this.#e=e,this.#t=n,this.#n=o,this.queue=new fr(e,n[2]??""),this.now=Math.floor(e.time()/1e3),this.
token=r,this.entry=`${s} ${r}`,this.record=W(e.get(n[1])),this.mark=this.record.markOf(r)}recordGrant(e){return Tn(this.#e,
this.#t[1],this.record,e,this.#n)}dequeue(){this.queue.remove(this.entry,N(this.token))}first(){let e=[],n;for(let r=0;r<
Yt&&!n;r++){let[o=""]=this.queue.members.at(r)??[],s=Yu(o);if(!s)break;let{address:i,token:a,id:c}=s,l=Math.floor((this.
queue.score(i)??0)-this.now);l>0&&l<Gn&&!e.includes(i)&&!this.record.markOf(c)?n={entry:o,address:i,token:a,id:c,left:l}:
e.push(o,c)}return this.queue.remove(...e),n&&this.#e.queueSlack&&n.address!==n.id&&(n.left=Math.min(n.left,bt)),n}wake(e,n=""){
e&&e.address!==e.id&&this.#e.publish(e.address,e.id+n)}handOver(){let e=this.first();if(!e||e.token===this.token)return;
this.queue.remove(e.entry,e.id);let n=this.recordGrant(e.token);return this.#e.set(this.#t[0],"?"+e.token,e.left),this.wake(
e,` ${n}`),"?"+e.token}enqueue(e,n,r){let{address:o,entryTtl:s,waited:i}=r;if(!s)return b("busy",n,"",e);let{queue:a,entry:c,
now:l}=this,u=Number(s),d=a.score(c)===void 0,m=d||!a.canSkipHeartbeat(o,u,l),f=o===N(this.token)?0:Vt;a.members.set(o,l+
u+a.slackFor(o,u)+f),d&&this.#r(i),m&&a.save(Kn);let p=a.members.rank(c);if(Ba(e))return["handed",n,"",`=${e}`,p];let h=p>
0||Be(e)||$r(e);return ts(b(h?"waiting":"watch",n,"",e),p)}#r(e){let{members:n,length:r}=this.queue;n.deleteRange(te+1,this.
now);let o=this.now-Te-Number(e),s=e||!r?0:n.at(r-1)?.[1]??0;n.set(this.entry,Math.max(s+1,o))}},Xu=(t,e,n)=>{let[r]=e,{
token:o,ttl:s,waited:i,fair:a}=n,c=t.get(r);if(c===void 0&&(!i&&!a))return ns(t,e,c,n);if(Ge(c,o))return ns(t,e,c,n);let u=new ct(
t,e,n);if(u.mark)return u.dequeue(),b("spent");if(c===void 0&&(c=u.handOver()),c!==void 0)return u.enqueue(c,t.pttl(r),n);
u.dequeue();let d=u.recordGrant(o);return t.set(r,o,Number(s)),b("granted",Number(s),d)};function Zi(t,e,n,r){let[o]=e,s=t.
get(o),i=Xy(t,e,n);return Ge(s,n.token)&&zi(t,o,s,t.get(o),r),i}var Xy=(t,e,n)=>{let[r,,o=""]=e;if(!(t.pttl(o)!==-2))return je(
t,e,n);let{token:i,keepFor:a,address:c,nextToken:l,nextTtl:u}=n,d=Ge(t.get(r),i),m=new ct(t,e,n),[f]=m.queue.members.at(
0)??[];if(m.dequeue(),!(d&&a==="0"))return(d||f===m.entry)&&m.wake(m.first()),je(t,e,n);let{record:h}=m;return h.allowsFastGrant&&
t.time()>Number(h.lastFence)&&!h.markOf(l)&&f===`${c} ${l}`?(m.queue.remove(f),t.set(r,l,Number(u)),Number(m.recordGrant(
l))):m.handOver()?b("freed"):je(t,e,n)};var zu=(t,e,n)=>{let[r,o,s,i]=On(t,e,n);return r==="granted"||r==="spent"?[r,o,s,i]:["busy",o,"",`=${t.get(e[0])}`]},Ju=(t,e,n)=>{
let r=os(t,e,n);return r[0]==="gone"&&(r[2]=String(t.time())),r},Zu=(t,[e,n],r)=>{let{token:o,ttl:s,recordTtl:i,fence:a,
deadline:c}=r,l=W(i?t.get(n):""),u=l.markOf(o),d=t.time(),m=u===Kt||u===V;if(t.get(e)===void 0&&s&&!m&&d<=Number(c)&&t.set(
e,o,Number(s)),t.get(e)!==o)return b("gone");if(!i)return b("held",t.pttl(e));let f=Number(l.lastFence),p=Math.max(Number(
a),f);if(u!==S||f<p){let h=Math.max(0,Math.ceil((p-d)/1e3));t.set(n,l.without(o).withGrant(o,p).text,h+Number(i))}return b(
"held",t.pttl(e),String(p))},ed=(t,e,n)=>{let[,r]=e,{token:o,recordTtl:s}=n,i=je(t,e,n);if(!s)return i;let a=W(t.get(r)),
c=a.markOf(o);return(c===S||c===U)&&t.set(r,a.withMark(o,Kt).text,t.pttl(r)),i},td=(t,[e,n])=>{let r=t.get(e);if(r===void 0)
return b("free");let o=W(t.get(n)).fenceOf(r);return["held",t.pttl(e),o,`=${r}`]};var zy=t=>se(t)>1?se(t):0,pr=class{#e;#t;#n;#r;#o;held;#s;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=r,this.#r=o,this.
held=e.get(n),this.#s=jt(this.held),this.#o=Rn(e,r)}get isShared(){return this.#s!==void 0}scoreOf(e){return this.#o.score(
e)}stateOf(e){if(this.held==="?"+e)return"holding";let n=this.scoreOf(e);return n?n>this.#r?this.isShared?"holding":"los\
t":n%1===Xt-1?"lost":"ended":"unknown"}holdFor(e,n){this.#o.set(e,this.#r+n)}markLost(e){this.#o.set(e,Xt-this.#r)}markReleased(e){
this.#o.set(e,-this.#r)}removeExpired(){let e=this.#r-Oe;this.#o.deleteRange(-e,e)>0&&this.save(this.#e.pttl(this.#n))}save(e){
Zo(this.#e,this.#n,this.#o,e)}activeCount(){return this.#o.size-this.#o.countUpTo(this.#r)}longest(){return this.#o.slice(
this.#o.size-Math.min(this.activeCount(),zt)).reverse()}timeUntilPermit(e){if(this.activeCount()<e)return;let[,n]=this.#o.
at(-e);return Math.floor(n-this.#r)}setExpiry(){let[,e=0]=this.#o.at(-1)??[],n=Math.max(0,Math.ceil(e)-this.#r);this.#s&&
n>0&&this.#e.set(this.#t,Ya(this.#s),n),this.save(n+Oe)}open(e,n,r){for(let[o]of this.longest())this.markLost(o);return this.#o.
deleteRange(this.#r+Qn,1/0),this.#s=r,this.#i(e.token,n),this.grantPermit(e,n)}grantPermit(e,n){let{token:r}=e;return Number.
isInteger(this.scoreOf(r))||this.#i(r,n),e.dequeue(),this.admitWaiters(e),this.setExpiry(),b("granted",this.scoreOf(r)-this.#r,
this.#s)}#i(e,n){this.removeExpired(),this.holdFor(e,n)}admitWaiters(e){for(let n=0;n<Br;n++){let r=e.first();if(!r||r.token===
e.token)return!0;let o=this.scoreOf(r.token)===void 0;if(o&&this.activeCount()>=zy(r.token))return!1;e.queue.remove(r.entry,
r.id),o&&(this.holdFor(r.token,r.left+Qn),e.wake(r,` ${this.#s}`))}return!1}};function rd(t,e,n){let r=new ct(t,e,n),o=new pr(
t,e[0],e[3]??"",r.now);return{script:r,holders:o}}var od=(t,e,n)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=n,{script:c,
holders:l}=rd(t,e,n),{held:u}=l;if(u==="?"+o)return c.mark===S?l.open(c,Number(s),c.record.lastFence):l.open(c,Number(s),
c.recordGrant(o));if(l.stateOf(o)==="holding")return l.grantPermit(c,Number(s));if(l.scoreOf(o)!==void 0||c.mark)return c.
dequeue(),b("spent");if(u===void 0&&!(!i&&!a)&&(u=c.handOver()),u===void 0)return l.open(c,Number(s),c.recordGrant(o));let m=t.
pttl(r);if(!l.isShared)return c.enqueue(u,m,n);let f=se(o);return l.admitWaiters(c)&&l.activeCount()<f?l.grantPermit(c,Number(
s)):(l.setExpiry(),c.enqueue(u,l.timeUntilPermit(f)??m,n))},sd=(t,[e,n],{token:r,ttl:o})=>{let s=Math.floor(t.time()/1e3),
i=new pr(t,e,n,s),a=i.scoreOf(r)??0;return i.held===void 0?b("gone"):a<=s?b("busy"):i.isShared?o?(a<s+Number(o)&&(i.holdFor(
r,Number(o)),i.setExpiry()),b("held",Number(o))):b("held",Math.floor(a-s)):b("forced")},id=(t,e,n)=>{let[r]=e,{token:o,keepFor:s,
forced:i}=n,{script:a,holders:c}=rd(t,e,n),l=c.stateOf(o),u=l==="holding",d=a.queue.members.rank(a.entry)===0;return c.removeExpired(),
a.dequeue(),(u?i==="1":l==="lost")?c.markLost(o):c.markReleased(o),u&&c.isShared&&s!=="0"&&c.holdFor("."+o,Number(s)),(c.
isShared?l!=="unknown"&&c.activeCount()===0:u)?(a.handOver()||t.delete(r),c.save(Oe),b(nd(l,c.held))):(u&&c.admitWaiters(
a),(s!=="0"||d)&&a.wake(a.first()),c.setExpiry(),b(nd(l,c.held)))};function nd(t,e){return t==="holding"?"freed":t==="en\
ded"?"gone":t==="lost"&&e!==void 0?"forced":"unrecorded"}var ad=(t,[e,,,n=""])=>{let r=Math.floor(t.time()/1e3);return new pr(
t,e,n,r).longest().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};function _(t,e){return(n,r,o)=>e(n,r,q(t,o))}function cd(t,e){return(n,r,o)=>{let[s]=r,{releaseList:i,resultTtl:a,result:c}=Zc(
o),{token:l}=q("release",i);return n.get(s)===l&&n.set(r.at(-1),c,Number(a)),e(n,r,q(t,i),c)}}var At={acquire:_("acquire",
On),extend:_("extend",os),release:_("release",je),force:_("force",ju),query:_("query",Wu),scan:_("scan",Bu),join:_("join",
Hu),"queue-acquire":_("queue-acquire",Xu),"queue-release":_("queue-release",Zi),"shared-acquire":_("shared-acquire",od),
"shared-extend":_("shared-extend",sd),"shared-release":_("shared-release",id),"shared-query":_("shared-query",ad),"quoru\
m-acquire":_("quorum-acquire",zu),"quorum-extend":_("quorum-extend",Ju),"quorum-repair":_("quorum-repair",Zu),"quorum-re\
lease":_("quorum-release",ed),"quorum-query":_("quorum-query",td),"flight-acquire":_("flight-acquire",Ku),"flight-query":_(
"flight-query",Qu),"flight-store":_("flight-store",Vu),"result-release":cd("release",je),"result-queue-release":cd("queu\
e-release",Zi)},ld=t=>At[rt.get(t)];var dd=864e5,md=365*dd,ud=20*md;function ea(t,e=0){return t-e>te&&t+e<Te+te}var is=class{#e;#t=0;timeAt(e){if(this.#e??=
ea(e,md)?0:Te-Math.floor(e/ud)*ud,!ea(e+this.#e)){let n=ea(this.#t,dd)?Math.floor(this.#t)+1:Te;this.#e=n-Math.floor(e)}
return this.#t=e+this.#e,this.#t}};var fd=1024,Jy=1024,as=class{#e;#t=new is;#n=new Map;#r=new Map;#o=fd;#s=0;#i;constructor(e){this.#e=e}runScript(e){this.#i=
this.#e();try{return e()}finally{this.#i=void 0}}#a(){return this.#i??this.#e()}time(){return this.#s=es(this.#t.timeAt(
this.#a()),this.#s),this.#s}#c(e){let n=this.#n.get(e);if(!n||Math.floor(this.#a())<=n.expires)return n;this.#n.delete(e)}get(e){
let n=this.#c(e)?.value;return typeof n=="object"?JSON.stringify(n):n}getSorted(e){let n=this.#c(e)?.value;return typeof n==
"object"?n:new at(n)}setSorted(e,n,r){this.set(e,n,r)}set(e,n,r){this.#n.set(e,{value:n,expires:Math.floor(this.#a())+r});
let o=typeof n=="string"?n.length:0;this.#o-=1+o/Jy,this.#o<=0&&this.#l()}#l(){for(let e of this.#n.keys())this.#c(e);this.#o=
Math.max(fd,this.#n.size)}delete(e){this.#n.delete(e)}pttl(e){let n=this.#c(e);return n?n.expires-Math.floor(this.#a()):
-2}prolong(e,n){let r=this.#c(e);r&&(r.expires=Math.max(r.expires,Math.floor(this.#a())+n))}keys(){return[...this.#n.keys()].
filter(e=>this.#c(e))}publish(e,n){let r=[...this.#r.get(e)??[]];for(let o of r)Promise.resolve().then(()=>{this.#r.get(
e)?.has(o)&&o(n)});return r.length}listen(e,n){let r=s=>n(s),o=this.#r.get(e)??new Set;return this.#r.set(e,o.add(r)),()=>{
o.delete(r),!o.size&&this.#r.get(e)===o&&this.#r.delete(e)}}};function hd(t){if(typeof Cloudflare>"u"||Cloudflare.compatibilityFlags?.handle_cross_request_promise_resolution!==!1)return!1;
let e="clock"in setTimeout||"clock"in setInterval,n="timer"in Object(t);return!e&&!n}function yd(t,e,n){let{isOwnRequest:r,
deliveries:o}=eg(t),s=[];function i(){for(;s.length>0&&o.has(i);)n(s.shift())}o.add(i);let a=t.listen(e,c=>{r()?n(c):s.push(
c)});return()=>{o.delete(i),a()}}var Zy=16,pd=new WeakMap;function eg(t){let e=pd.get(t)??new Set;pd.set(t,e);for(let o of e)
if(o.isOwnRequest())return o;let n=tg(()=>e.delete(n));e.add(n);let[r]=e;return e.size>Zy&&e.delete(r),n}function tg(t){
let e=new Set,n=clearInterval,r=setInterval(()=>{for(let o of e)o();e.size>0||(n(r),t())},5);return{isOwnRequest:ng(),deliveries:e}}
function ng(){let{0:t}=new WebSocketPair;return()=>{try{return t.readyState!==void 0}catch{return!1}}}function SC(t={}){ge("memory",t,{clock:!0,wakeups:!0});let{clock:e}=t,n=new as(()=>(e??Date).now()),r={advice:"memory() \
responds immediately, so the clock must have jumped. Advance fake timers with their Async functions",async set(o,s,{px:i}){
return n.get(o)!==void 0?null:(n.set(o,s,i),"OK")},async eval(o,s,i){let a=ld(o);if(!a)throw new Error("ERR memory() can\
 only run holdfast's own scripts");return n.runScript(()=>a(n,s,i))},entries:()=>n.keys().map(o=>({key:o,value:n.get(o),
pttl:n.pttl(o)}))};return t.wakeups===!1||(r.wakeups={independent:!0,async listen(o,s){return hd(e)?yd(n,o,s):n.listen(o,
s)}}),r}var gd=`If the project has a cloudflare.config.ts, see "Projects that use cf" in holdfast's docs/cf.md. Otherwise, add t\
o your wrangler configuration, in wrangler.jsonc

"durable_objects": { "bindings": [{ "name": "LOCKS", "class_name": "LocksObject" }] },
"exports": { "LocksObject": { "type": "durable-object", "storage": "sqlite" } }
// If it has "migrations", add to those instead of "exports": { "tag": "locks", "new_sqlite_classes": ["LocksObject"] }

or, only if the project has no wrangler.jsonc or wrangler.json, in wrangler.toml

[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"

[exports.LocksObject]
type = "durable-object"
storage = "sqlite"
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,ra=`${gd}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,rg=`The class needs SQLite storage, and a deployed class cannot change its storage. Export LocksObject under a second \
name and use that name below. ${gd}
`,na=1e3,ta=t=>({hint:t,definitive:!0,retryAfter:1/0}),og=[[/free tier/i,{hint:"Wait until midnight UTC or upgrade to th\
e paid plan",definitive:!0}],[/Too many (API requests|subrequests)/i,ta("Acquire fewer locks per invocation, or raise th\
e subrequest limit of this Worker")],[gn.pattern,ta(gn.hint)],[/depth limit exceeded/i,ta("Route this request through fe\
wer Workers and Durable Objects")],[/^Worker ".*" not found/,{hint:`Check the binding's script_name, or its "worker" in \
cloudflare.config.ts. If that is another Worker, also run wrangler dev or cf dev for it`,definitive:!0}],[/serialize object of type "(Js)?RpcPromise"/,
{hint:"Pass the binding itself to the adapter, as in durableObject(env.LOCKS), and not a stub",definitive:!0}],[/not declared to use SQLite|not backed by SQL/,
{hint:rg}],[/overloaded/i,{hint:'Too many callers are contending for this lock. Decrease "wait" or spread them over more\
 locks',retryAfter:na}],[/too much load/i,{hint:"Create fewer new locks at a time",retryAfter:na}],[/^internal error/,{hint:`\
Try again later. If every call fails, the Worker does not export the class. ${ra}`}]];function cs(t){return og.find(([e])=>e.
test(t))?.[1]??{hint:"Try again later"}}var sg=[/object has moved/,/this version can no longer access storage/,/storage is no longer accessible/,
/instance is no longer active/,/Durable Object reset/,/caused object to be reset/];function hr({message:t,retryable:e}){
return cs(t).definitive?!1:e===!0||sg.some(n=>n.test(t))}function ls({message:t,retryable:e,overloaded:n}){let{retryAfter:r=n?
na:void 0,...o}=cs(t);throw new w(t,{...o,retryAfter:r,marks:{retryable:e,overloaded:n}})}function wd(t){let{retryAfter:e,
definitive:n,marks:r}=Re(t);return e||n?!1:r?.retryable??(ee(t)||hr(t))}var Ed=t=>t?`${Date.now()-Te-Number(t)}`:"";function oa(t){return(e,n,[r="",o="",s="",i="",a="",c="",l=""])=>{let u=tt(t,
{token:r,ttl:o,recordTtl:s,address:i,entryTtl:a,waited:Ed(c),fair:l}),d=At[t](e,n,u),[m,f,,p,h]=d;if(h===void 0)return d;
let y=new fr(e,n[2]).score(`${i} ${r}`);return h?["waiting",h,"",p,y]:[m==="watch"?"watch":"next",f,"",p,y]}}async function bd(t,e){
let{token:n,ttl:r,recordTtl:o,address:s,entryTtl:i,waited:a,fair:c,...l}=q("queue-acquire",t),u=await e([n,r,o,s,i,Ed(a),
c,`${Vt}`]);if(!Array.isArray(u)||u.length<5)return u;let[d,m,,f]=u,p=d==="watch"?"watch":"waiting";return f.startsWith(
`=${"?"}t`)&&(p="handed"),d==="waiting"?[p,-1,"",f,m]:[p,m,"",f,0]}var ig={acquire:"acquire/1",extend:"extend/1",release:"release/1",force:"force/1",query:"query/1",join:"join/1","queue-a\
cquire":"line-acquire/2","queue-release":"line-release/1","shared-acquire":"shared-acquire/2","shared-extend":"shared-ex\
tend/1","shared-release":"shared-release/1","shared-query":"shared-query/1","flight-acquire":"flight-acquire/1","result-\
release":"release-leaving/1","result-queue-release":"line-release-leaving/1"},kd=Object.entries(ig),Sd=new Map([["set/1",
rs],["line-acquire/1",oa("queue-acquire")],["shared-acquire/1",oa("shared-acquire")],...kd.map(([t,e])=>[e,At[t]])]),Rd=new Map(
kd.map(([t,e])=>[or[t],e]));function Td(t){return Array.isArray(t)&&typeof t[0]=="string"&&Number.isFinite(t[1])}var Od=3e5,ag=1,us=class{#e;#t=[];#n=0;#r=0;#o;constructor(e){
this.#e=e,e.blockConcurrencyWhile(async()=>{this.#r=await e.storage.getAlarm()??0})}transaction(e){this.#t=[],this.#o=Date.
now();let n=this.#r;try{let r=this.#e.storage.transactionSync(e);for(let[o,s]of this.#t)try{o.send(s)}catch{}return r}catch(r){
throw this.#r=n,r}finally{this.#o=void 0}}#s(){return this.#o??Date.now()}time(){return this.#n=es(this.#s(),this.#n),this.#n}#i(e){
let n=this.#e.storage.kv.get(e);return Td(n)&&this.#s()<=n[1]?n:void 0}get(e){return this.#i(e)?.[0]}set(e,n,r){let o=this.#s();
this.#e.storage.kv.put(e,[n,o+r]),this.setAlarmBy(o+r+Od,1/0)}delete(e){this.#e.storage.kv.delete(e)}pttl(e){let n=this.#i(
e);return n?n[1]-this.#s():-2}prolong(e,n){let r=this.#i(e);r&&this.#s()+n>r[1]&&this.set(e,r[0],n)}keys(){return[...this.#e.
storage.kv.list()].map(([e])=>e).filter(e=>this.#i(e))}#a(e){return this.#e.getWebSockets(e).filter(({readyState:n})=>n===
ag)}hasSubscriber(e){return this.#a(e).length>0}publish(e,n){let r=this.#a(e);for(let o of r)this.#t.push([o,n]);return r.
length}isNotified(e){return this.#t.some(([,n])=>n.startsWith(e))}setAlarmBy(e,n=e+1e3){this.#r>Date.now()&&this.#r<=n||
(this.#r=e,this.#e.storage.setAlarm(e))}async empty(){let n=[...this.#e.storage.kv.list()].map(([,o])=>o).filter(Td).map(
([,o])=>o),r=Math.max(0,...n)+Od;if(r>Date.now())return this.setAlarmBy(r);this.#r=0,await this.#e.storage.deleteAlarm(),
await this.#e.storage.deleteAll()}};var cg=3e3,ds=class{#e;#t;constructor(e,n){this.#e=e,this.#t=new us(this.#e)}async fetch(e){let{pathname:n,searchParams:r}=new URL(
e.url),o=n.slice(1);if(o==="listen/1")return this.#r(r.get("channel")??"");let s=Sd.get(o);if(!s)return sa(`the Durable \
Object does not support ${o} because it runs an older version of holdfast`,"Deploy the Worker that exports LocksObject t\
o 100% of its traffic","unknown-operation");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(()=>this.#n(
s,i,a)))}catch(c){let{message:l}=c;if(/SQLITE_TOOBIG/.test(l))return sa("ERR max size exceeded: the value is over a Dura\
ble Object's size limit per key",wn);if(hr(c))throw c;return sa(l,cs(l).hint)}}#n(e,n,r){let[o]=n,[s]=r,[i]=ss(this.#t.get(
Q+o)),a=e(this.#t,n,r),[c]=ss(this.#t.get(Q+o));if(!c)return a;let l=s?.startsWith(c.id)||this.#t.isNotified(c.id);return c.
id!==i?.id&&!l&&this.#t.publish(c.address,c.id),this.#t.setAlarmBy(Date.now()+Math.max(this.#t.pttl(o),0)+1),a}#r(e){let{
0:n,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(r,[e]),new Response(null,{status:101,webSocket:n})}async alarm(){
let e=this.#t.keys().find(r=>r.startsWith(Q));if(!e)return this.#t.empty();let n=this.#t.pttl(e.slice(Q.length));this.#t.
transaction(()=>{if(this.#t.setAlarmBy(Date.now()+(n<0?cg:n+1)),!(n>=0)){for(let{address:r,id:o}of ss(this.#t.get(e)))if(this.#t.
publish(r,o))return}})}webSocketClose(e){e.close()}};function sa(t,e,n){return Response.json({error:t,hint:e,kind:n},{status:400})}async function xd(t,e){let n=!1,r=()=>{};function o(c){n||t(c)}function s(){let c=new AbortController;return r=()=>c.abort(),
e(o,c.signal)}function i(c){return new Promise(l=>{let u=setTimeout(l,Math.min(250*2**c,3e4)*(1-Math.random()/2));r=()=>l(
clearTimeout(u))})}async function a(c){await c;for(let l=0;!n;){if(await i(l),n)return;let u=await s().catch(()=>{});o("");
let d=Date.now();await u?.closed,l=Date.now()-d<1e3?l+1:0}}return a((await s()).closed),()=>{n=!0,r()}}var o_=ds,lg=3e4,ug="application/vnd.holdfast+json",ia="Check that the binding's class_name is the LocksObject class fro\
m holdfast/durable-object";function s_(t,e={}){if(typeof t?.idFromName!="function")throw new TypeError(`durableObject():\
 the Durable Object binding is missing. ${ra}`);ge("durableObject",e,{locationHint:!0});let{locationHint:n}=e;async function r(c,l,u){
let m=await t.get(t.idFromName(c),n?{locationHint:n}:void 0).fetch(`http://holdfast/${l}`,u).catch(y=>{if(/does not export a fetch/.
test(y.message))throw Z(y.message,ia);if(jn(y))throw new w(y.message,{hint:ia});return ls(y)});if(m.status===404||m.status===
405)throw Z(`HTTP ${m.status}`,ia);if(m.status===200||m.status===101)return m;m.status!==400&&ls(new Error(await m.text?.()||
`HTTP ${m.status}`));let{error:f,hint:p,kind:h=dg(f)}=await m.json();throw hr({message:f})&&ls(new Error(f)),new w(f,{definitive:!0,
hint:p,kind:h})}async function o(c,l,u){let d=JSON.stringify([l,u]),m={"content-type":ug};return(await r(l[0],c,{method:"\
POST",headers:m,body:d})).json()}let s=!1;async function i(c,l,u){try{if(!s)return await o(c,l,u)}catch(d){if(Re(d).kind!==
"unknown-operation")throw d;s=!0}return bd(u,d=>o(c.replace("/2","/1"),l,d))}return it({server:"The Durable Object",redisErrors:!1,
set:(c,l,{px:u})=>o("set/1",[c],[l,`${u}`]),async eval(c,l,u){let d=Rd.get(c);if(d?.endsWith("/2"))return i(d,l,u);if(d)
return o(d,l,u);throw l.length?Ad("ERR a Durable Object can only run holdfast's own scripts"):Ad("each lock has its own \
Durable Object, so locks cannot be listed","Keep track of your lock names yourself")},wakeups:{interval:lg,independent:!0,
listen:(c,l,u="")=>xd(l,async(d,m)=>{let f=`listen/1?channel=${encodeURIComponent(c)}`,p=(await r(u,f,{headers:{upgrade:"\
websocket"}})).webSocket;return p.accept(),p.addEventListener("message",({data:h})=>d(h)),m.aborted&&p.close(),m.addEventListener(
"abort",()=>p.close()),{closed:new Promise(h=>p.addEventListener("close",()=>h()))}})}},{shouldResend:wd})}var dg=t=>t.startsWith(
"the object does not know")?"unknown-operation":void 0,Ad=(t,e)=>new w(t,{definitive:!0,hint:e});var xn="open a separate file for the locks with node:sqlite or better-sqlite3, because two libraries can corrupt a share\
d one",B={login:"Check the username and password",otherTable:'Another table has this name. Choose a different one with t\
he "table" option',closed:"Close the locks before closing their client",connections:"Close some connections or raise the\
 connection limit",quotas:"Check the quotas of your plan"},vt=t=>`Check that this is a supported version of ${t}, and th\
at the lock table is unaltered`,ms=[[/Too many (API requests|subrequests)/i,'Decrease "wait", or raise the subrequest li\
mit of this Worker'],[/exceeded the .*quota/,B.quotas,"permanent"],[/HTTP (error! )?status:? 40[13]/,"Check the token","\
permanent"],[/HTTP (error! )?status:? 404/,"Check the URL","transient"]];function A(t){let{code:e="",originalCode:n,errno:r,
cause:o,meta:s}=Object(t),i=s?.driverAdapterError??s??o;return i&&A(i)||`${n??(e==="ERR_POSTGRES_SERVER_ERROR"?r:e)}`}var lt=(t,e=A(
t))=>`${e} ${C(t)}`;function An(t,e,n=lt(t)){let[,r,o]=e.find(([s])=>s.test(n))??[];return r?o==="permanent"?Z(C(t),r):new w(
C(t),o==="transient"?{hint:r,definitive:!1}:{hint:r,kind:o,definitive:!0}):t}var vd="0123456789abcdef";function vn(t){let e=new TextEncoder().encode(t),n=new Uint8Array(e.length*2);for(let r=0;r<e.
length;r++){let o=e[r];n[2*r]=vd.charCodeAt(o>>4),n[2*r+1]=vd.charCodeAt(o&15)}return new TextDecoder().decode(n)}var fs=t=>t.
map(e=>JSON.stringify(e)).join(", ");var mg=10,Cd="a transaction is open on this connection",_d="Give the locks a connection of their own",aa=()=>O(Cd,_d);function we(t){
return(...e)=>e.every(n=>typeof Object(t)[n]=="function")}function ps(t){return we(t)("prepare","transaction","runtime")}
function We(t,e){let n=()=>t.open!==!1&&(t.isTransaction||t.inTransaction||/[TE]/.test(t.getTransactionStatus?.()??""));
return async(r,o)=>{if(n())throw aa();let s=e(r,o);if(!Object(s).then)return s;let i=await s;if(n())throw new w(Cd,{hint:_d});
return i}}function yr(t,e){let n=[],r=0;return async(o,s)=>{++r>t&&await new Promise(i=>n.push(i));try{return await e(o,
s)}finally{r--,n.shift()?.()}}}var hs=t=>yr(1,t);function ys(t){let e=performance.now();return async(n,r)=>(performance.
now()-e>mg&&(await En(),e=performance.now()),t(n,r))}var Pd="this user SELECT, INSERT, UPDATE and DELETE on the lock table",Nd=/^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|OPEN_AS_READONLY|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) |\(errno: 165 /,
fg=/^HANDSHAKE_SSL_ERROR .*(self.signed|unable to (verify|get)|certificate has expired|does not match certificate)/,pg='\
Set "ssl" in the pool, because mysql2 ignores "ssl-mode" in a URL',hg=/^ER_(LOCK_DEADLOCK|CHECKREAD|TRANSACTION_ROLLBACK_DURING_COMMIT)$/,
yg=/^ER_ERROR_DURING_COMMIT \D*149\b/,gg=[[/account is locked/i,"Unlock the account"],[/^ER_HOST_NOT_PRIVILEGED/,"Create\
 this user for the host that it connects from"],[/^ER_MUST_CHANGE_PASSWORD/,"Change this user's password, which has expi\
red"],[/^ER_ACCESS_DENIED/,`${B.login}, and set "ssl" in the pool if the server requires TLS`],[/^(PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED|ER_SECURE_TRANSPORT_REQUIRED) /,
pg],[/^HANDSHAKE_NO_SSL_SUPPORT /,'Enable TLS on the server, or remove "ssl" from the pool'],[fg,`Check the server's TLS\
 certificate. To trust its CA, set "ssl.ca" in the pool`],[/^HANDSHAKE_SSL_ERROR .*(unsupported protocol|protocol version)/,
"Use a TLS version that the server supports"],[/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/,"Check the pool's database nam\
e, and that this user may access it"],[/^ER_(TABLE|COLUMN)ACCESS_DENIED/,`Grant ${Pd}`],[/^ER_BAD_FIELD/,B.otherTable],[
/Pool is closed/,B.closed],[Nd,"Connect to the primary, in a session that is not read-only","transient"],[/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/,
B.connections,"transient"],[/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /,vt("MySQL or MariaDB"),"permanent"]],
ca=t=>Nd.test(lt(t)),Ld=t=>A(t)==="ER_TABLEACCESS_DENIED_ERROR",Id={isBusy:t=>hg.test(A(t))||yg.test(lt(t)),isMissing:t=>A(
t)==="ER_NO_SUCH_TABLE",isWriteRefused:t=>Ld(t)||ca(t),creationRefusal(t,e){let n=`Create the lock table as a user that \
has permission:

${e}
Then grant ${Pd}`;return Ld(t)?O(C(t),n):void 0},explain:t=>An(t,gg)};var wg=1e4,Eg=16e3,Dd={inTransaction:1,autocommit:2},bg="DO CAST(IF(@@autocommit, '1', 'autocommit is off') AS SIGNED)",
qd="Give the locks a pool of their own";function Fd(t){let e=async(o,s)=>{let i=await t.checkOut();try{i.isUntouched||await Rg(
i);let a=Sg(o,s);a.length>Eg&&await Tg(i,a);let c=Og(await la(i,a));return i.release({isClean:!0}),c}catch(a){if(kg(a)?i.
replace():i.release({isClean:!1}),A(a)==="ER_DUP_ENTRY")return[];throw a}},{database:n,connections:r}=t;return{dialect:"\
mysql",database:n,query:yr(r,e),sharesProcess:!0,connections:r}}function kg(t){if(t instanceof w)return!1;let{sqlState:e="\
08"}=Object(t);return e.startsWith("08")||ca(t)||A(t)==="ER_MUST_CHANGE_PASSWORD"}function Sg(t,[...e]){return t.replace(
/`[^`]*`|\?/g,n=>n==="?"?`x'${vn(e.shift())}'`:n)}function la(t,e){return L(t.send(e),wg).catch(n=>{let{message:r,code:o,
sqlState:s}=n;throw Object.assign(new Error(r.replace(/ near '.*/s,"")),{code:o,sqlState:s})})}async function Rg(t){let e=await la(
t,bg),{serverStatus:n=0,warningStatus:r=0}=e??{};if(r>0||!(n&Dd.autocommit)){let s=`${qd}, with "SET autocommit = 1" on \
each connection and without "resetOnRelease"`;throw O("autocommit is off on this connection",s)}if(n&Dd.inTransaction)throw O(
"a connection was returned to the pool with an open transaction",qd)}async function Tg(t,e){let[{size:n}]=await la(t,"SE\
LECT @@max_allowed_packet AS size LIMIT 1");if(!(e.length+256<Number(n)))throw new w(`the row of this lock is too large \
for max_allowed_packet (${n} bytes)`,{hint:"Use a smaller result, or raise max_allowed_packet to more than twice its siz\
e",kind:"too-large",definitive:!0})}var Md=t=>t!=="0"&&t!=="OFF";function Og(t){if(!Array.isArray(t))return t.affectedRows?
[{outcome:"written"}]:[];let{read_only:e="0",innodb_read_only:n="0"}=t[0]??{};if(Md(e)||Md(n))throw Object.assign(new Error(
"the server is read-only"),{code:"ER_READ_ONLY_MODE"});return t}var gs=class{#e;#t=new WeakMap;constructor(e){this.#e=Symbol.for(e)}getOrCreate(e,n){let r=this.#t.get(e);if(r)return r;
let o=Object.getOwnPropertyDescriptor(e,this.#e)?.value;if(o?.owner===e)return o.state;let s=n();return this.#t.set(e,s),
this.#n({owner:e,state:s}),s}#n(e){try{Object.defineProperty(e.owner,this.#e,{value:e,configurable:!0})}catch{}}};var xg={rowsAsArray:!1,nestTables:!1,typeCast:t=>new TextDecoder("utf-8",{ignoreBOM:!0}).decode(t.buffer()??void 0)},Ag=151,
vg=new gs("holdfast.mysql2Driver");function $d(t){let e=[t,Object(t).pool].find(n=>we(n)("getConnection","promise","esca\
peId"));if(e)return vg.getOrCreate(e,()=>new ua(e))}var ua=class{database;connections;#e;#t;#n=new WeakSet;#r;#o=new WeakSet;#s=0;constructor(e){
let{connectionConfig:n,connectionLimit:r}=e.config,o=r>0&&r<1/0;this.database=n.database,this.connections=r||10,this.#e=
e,this.#t=o?r:Ag,e.on("connection",s=>this.#o.add(s)),e.on("release",s=>{s===this.#r?this.#n.add(s):this.#n.delete(s)}),
e.on("enqueue",()=>{this.#n=new WeakSet})}checkOut(){return new Promise((e,n)=>{this.#e.getConnection((r,o)=>{if(r)return n(
r);if(!this.#c(o))return e(this.#i(o));this.#a(o),e(this.checkOut())})})}#i(e){return{isUntouched:this.#n.delete(e),send:n=>new Promise(
(r,o)=>{e.query({sql:n,...xg},(s,i)=>s?o(s):r(i))}),release:n=>this.#l(e,n),replace:()=>this.#a(e)}}#a(e){!this.#c(e)&&(this.#o=
new WeakSet,this.#s=this.#t),this.#s--,e.destroy(),e.stream?.destroy()}#c(e){return this.#s>0&&!this.#o.has(e)}#l(e,{isClean:n}){
n&&(this.#r=e),e.release(),this.#r=void 0}};function wr(t){return new w(`the client returned ${t} in an unexpected format`,{hint:"Give the locks a client that does \
not transform its results",retryAfter:1/0})}function Cn(t){if(!Array.isArray(t))throw wr("a result");return t}function ut(t,...e){
let n=Object(t),r=e.map(o=>Object.hasOwn(n,o)?o:Object.keys(n).find(s=>s.toLowerCase()===o));if(r.every(o=>o!==void 0))return r.
map(o=>n[o]);if(Array.isArray(t)&&t.length>=e.length)return t.slice(0,e.length);throw wr("a row")}function gr(t){if(typeof t==
"object"||!/^-?\d+$/.test(String(t)))throw wr("a number");return Number(t)}function Cg(t){let e=n=>Array.isArray(n)&&typeof n[0]==
"string"&&Number.isFinite(n[1]);try{let n=typeof t=="string"&&t.startsWith("{")&&JSON.parse(t);if(n&&Object.values(n).every(
e))return n}catch{}throw wr("the state of a lock")}function ws(t){let[e,n,r,o,s,i]=ut(t,"time","version","revision","fen\
ce","state","applied");return{time:gr(e),version:gr(n),reservedAt:gr(r),fence:gr(o),lives:Number(t.lives),state:Cg(s),isApplied:gr(
i)===1}}function Ud(t){if(t===void 0)return"conflict";let[e]=ut(t,"outcome");if(e==="guarded")return"blocked";if(e==="wr\
itten"||e==="conflict")return e;throw wr("the outcome of a write")}var _g=`SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`,Lg=80,Pg=1e3,Ng=1e3,
Ig=/^(?!08)\d\w{4}$/,Dg=/^(42|0A)/;function qg(t,e){return Ig.test(A(t))?!1:ee(t)?e>=Ng:!0}var Es=class{#e;#t=new Map;query;constructor(e,n){
this.#e=e,this.query=yr(n,(r,o)=>this.#n(r,o))}async#n(e,n){let[r]=n;this.#t.size&&(await this.#r(),this.#o(r));let o=performance.
now();try{return await this.#e(e,n)}catch(s){let i=performance.now();throw qg(s,i-o)&&this.#t.set({text:e,key:r,sentAt:o,
failedAt:i},""),s}}async#r(){let e=[...this.#t.keys()],n=performance.now(),r=await this.#e(_g,[]).catch(s=>Dg.test(A(s))?
[]:Promise.reject(s)),o=Cn(r).map(s=>ut(s,"text","age","event").map(String));for(let s of e){let[i,a]=[n-s.failedAt,performance.
now()-s.sentAt+Pg],c=s.text.slice(0,Lg),[,,l]=o.find(([u="",d])=>u.includes(c)&&Number(d)>=i&&Number(d)<=a)??[];l?this.#t.
set(s,l):this.#t.delete(s)}}#o(e){let n=new Set([...this.#t.keys()].map(o=>o.key));if(n.size<2&&!n.has(e))return;let r=[
...this.#t.values()].find(Boolean)??"unknown";throw new w(`earlier statements timed out and are still running (wait even\
t: ${r})`,{hint:"Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock\
 table"})}};var bs=Symbol.for("holdfast.ignoresErrors"),Mg=Object.assign(()=>{},{[bs]:!0});function Ct(t){let e=we(t);if(!e("off"))return;
let n=t,r=e("listeners")?n.listeners("error"):[],s=(Array.isArray(r)?r.find(i=>bs in i):void 0)??Mg;n.off("error",s).on(
"error",s)}function Hd(t){if(bs in t.emit)return;let e=t.emit.bind(t);function n(r,...o){try{return e(r,...o)}catch(s){if(![
"error","errorMessage","end"].includes(r))throw s;return!0}}t.emit=Object.assign(n,{[bs]:!0})}var da="holdfast:echo",Fg=1500,$g=6e5,ks="LISTEN receives no notifications on this connection",Ug="Behind a transaction \
pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";function jd(t,e){return Bd(t,e,({onMessage:n,
onEnded:r})=>{let o=new t.Client(t.options);o.on("notification",({channel:a,payload:c})=>n(a,c)),o.on("error",r),o.on("e\
nd",()=>r(new Error("the connection was closed")));let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(
`${a} "${c.replaceAll('"','""')}"`)),s);return{opened:s,subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().
catch(()=>{})}}})}function Wd(t,e){return Bd(t,e,({onMessage:n})=>{let r=new Map;async function o(s){let i=r.get(s);r.delete(
s),await(await i)?.unlisten()}return{opened:Promise.resolve(),subscribe(s){let i=!1;function a(){i&&n(s,""),i=!0}let c=t.
listen(s,l=>n(s,l),a);return r.set(s,c),c},unsubscribe:o,close:()=>{Promise.allSettled([...r.keys()].map(o))}}})}function Bd(t,e,n){
let r=0;return Qo(t,({onMessage:s,onEnded:i})=>{if(Date.now()<r)throw new Error(ks);let a=()=>{},c=new Promise(d=>{a=d}),
l=n({onEnded:i,onMessage(d,m){d!==da?s(d,m):m&&a()}});async function u(){await l.opened,await l.subscribe(da),await e(`N\
OTIFY "${da}", 'echo'`,[]),await L(c,Fg).catch(()=>{throw r=Date.now()+$g,new Error(ks)})}return{...l,opened:u(),close(){
a(),l.close()}}},{isRefusal:s=>s===ks,hintFor:s=>s===ks?Ug:"Check that PostgreSQL accepts another connection from this h\
ost"})}var Gd=1e4,Hg='Check that the database is running, and give the pool "pgOptions" from holdfast/database. Without their "\
connectionTimeoutMillis", it can stay stuck after a failover',jg=/26000|42P05|0A000/,Kd=t=>Object(t).rows??t;function Qd(t){
Ct(t);let e=new Map,n=t.options?.query_timeout??Gd,r=async(a,c)=>{if(e&&!e.has(a)){let l=[...a].reduce((u,d)=>(u*31+d.charCodeAt(
0))%281474976710656,0);e.set(a,`holdfast_${l.toString(36)}`)}try{return(await t.query({name:e?.get(a),text:a,values:c,query_timeout:n})).
rows}catch(l){if(!jg.test(A(l)))throw l;return e=void 0,(await t.query({text:a,values:c,query_timeout:n})).rows}},o=t.options?.
max,{query:s}=new Es(r,o??1/0),i=t.options?.connectionTimeoutMillis?void 0:Hg;return{dialect:"postgres",query:s,sharesProcess:!0,
connections:o,advice:i,wakeups:jd(t,s)}}function Vd(t){return{dialect:"postgres",query:hs(Ss(t).query),sharesProcess:!0}}
function Yd(t){let e=async(r,o)=>{try{return await t.unsafe(r,o,{prepare:o.length>0})}catch(s){throw ee(s)&&await new Promise(
i=>setTimeout(i,1)),s}},n=t.listen&&Wd(t,e);return{dialect:"postgres",query:e,sharesProcess:!0,connections:t.options?.max,
wakeups:n}}function Xd(t){return{dialect:"postgres",query:(n,r)=>Mo(Gd,o=>t.query(dr(n),r,{fetchOptions:{...zo(),signal:o}}).
then(Kd))}}function zd(t){return{dialect:"postgres",query:ys(Ss(t).query)}}function Jd(t){let e="createQueryRunner"in t?
t:t.manager?.dataSource??t.manager?.connection;if(!e||!/postgres/.test(e.options.type))throw new TypeError(`database() s\
upports TypeORM only with PostgreSQL. For SQLite, ${xn}.`);return{dialect:"postgres",query:async(r,o)=>{let s=e.createQueryRunner();
return s.query(r,o).finally(()=>s.release())},sharesProcess:!0,connections:e.options.poolSize??10}}function Ss(t){return Ct(
t),{dialect:"postgres",query:We(t,async(n,r)=>Kd(await t.query(n,r)))}}var ma=({reservedAt:t})=>Math.abs(t),Zd=({reservedAt:t})=>t<0;function em(t){if(t.reservedAt===0)return!1;let e=t.time/1e3-
ma(t);return Math.abs(e)<1e3}var _n="holdfast_locks",tm="holdfast.locks";var Bg={1:"SQLITE_ERROR",11:"SQLITE_CORRUPT",13:"SQLITE_FULL",19:"SQLITE_CONSTRAINT",20:"SQLITE_MISMATCH",23:"SQLITE_AUT\
H"},nm=/SQLITE_BUSY|database (table )?is locked/,Gg=[[/file is not a database/,"Check the database name"],[/no such column/,
B.otherTable],[/TOOBIG|too big/,wn,"too-large"],[/readonly database/,"Open the file for writing"],[/database (connection )?is not open|CLIENT_CLOSED|Client is closed/,
B.closed],[nm,"Another connection is writing to this file. Keep its transactions short","transient"],[/D1 DB is overloaded/,
"Send fewer queries to this database","transient"],[/free tier daily/,"Wait until midnight UTC or upgrade to the paid pl\
an","permanent"],[gn.pattern,gn.hint,"permanent"],[/maximum (DB size|account storage)|\bSQLITE_FULL/,"Delete some data o\
r raise the storage limit","permanent"],...ms,[/^BLOCKED /,B.quotas,"transient"],[/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/,
vt("SQLite"),"permanent"],[/\bSQLITE_ERROR\b/,vt("SQLite"),"transient"],[/\bSQLITE_CORRUPT/,"If this persists, keep a co\
py of the database files, because a restore discards newer writes. Then restore a backup","transient"]],fa=t=>lt(t,Bg[Object(
t).errcode%256]),Rs={isBusy:t=>nm.test(fa(t)),isMissing:t=>/no such table/.test(fa(t)),explain:t=>An(t,Gg,fa(t))};var Er="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)",kr=t=>`CAST(x'${vn(t)}' AS text)`;function rm(t=_n){
if(!/^[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database(): table may only contain lowercase letters, digits and _,\
 but got ${Bt(t)}.`);let e=`"${t}"`,n=[`CREATE TABLE IF NOT EXISTS ${e} (
  key text PRIMARY KEY,
  version integer NOT NULL CONSTRAINT "this lease is not the last one of its lock" CHECK (
    version > 0
  ),
  revision integer NOT NULL,
  fence integer NOT NULL,
  expires integer NOT NULL,
  lives integer NOT NULL,
  state text NOT NULL
)`,`CREATE INDEX IF NOT EXISTS "${t}_lives" ON ${e} (lives)`],r="version, revision, fence, expires, lives, state",o="RET\
URNING 'written' AS outcome",s=`INSERT INTO ${e} (${r}, key) VALUES (?, 0, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING ${o}`,i=d=>`\
UPDATE ${e} SET ${d} WHERE key = ? AND version = ? AND revision = ? ${o}`,a=i(`(${r}) = (?, 0, ?, ?, ?, ?)`),c=i("(versi\
on, revision, fence, expires, state) = (?, 0, ?, ?, ?)"),l=d=>`CAST(CAST(coalesce(${d}, 0) AS integer) AS text) AS ${d}`,
u=`CAST(${Er} * 1000 AS text) AS time, ${l("version")}, ${l("revision")},
  ${l("fence")}, coalesce(state, '{}') AS state, 0 AS applied, ${l("lives")}`;return{errors:Rs,schema:`${n.join(`;
`)};
`,createSql:n,readSql:`SELECT ${u} FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,onPrimary:d=>d,reserve:d=>{let[m,f]=d==="p\
reempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${e} SET revision = ${m}${Er}
WHERE key = ? AND (abs(${Er} - abs(revision)) >= ${1e3} ${f}) RETURNING ${u}`},write:(d,{from:m,version:f,fence:p,expires:h,
lives:y,state:g})=>{let R=!!m.version&&m.lives===y,be=[f,p,h,...R?[]:[y],JSON.stringify(g),d].map(String);return m.version?
[R?c:a,[...be,`${m.version}`,`${m.reservedAt}`]]:[s,be]},listSql:`SELECT key FROM ${e} WHERE instr(key, ?) = 1 AND expir\
es >= ${Er}`,sweepSql:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e} WHERE lives < ${Er} LIMIT 100)`,guard:({keys:d,
fence:m})=>`INSERT INTO ${e} (key, ${r})
SELECT '', 0, 0, 0, 0, 0, '' FROM (SELECT 1 UNION ALL SELECT 2) WHERE ${d.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${d.map(kr).join(", ")}) AND fence = ${m})`}}var Sr=t=>t.startsWith("SELECT"),Ln=t=>({dialect:"sqlite",query:ys(t),sharesProcess:!0});function Ts(t,e){let n=t.prepare(
e);if(!Object(n).then)return n;throw Promise.resolve(n).catch(()=>{}),O("this client prepares statements asynchronously",
`For libSQL, use @libsql/client. Otherwise, ${xn}`)}var Os=(t,[...e])=>t.replace(/\?/g,()=>kr(e.shift()));async function xs(t,e){
return await pa(t,e,"changes() > 0")?[{outcome:"written"}]:[]}async function pa(t,e,n){try{return await t(`${e}; SELECT \
abs((1 << 63) + (${n}))`),!0}catch(r){if(/integer overflow/.test(`${r}`))return!1;throw r}}function om(t){return async(e,n)=>{try{return await t(dr(e),n)}catch(r){if(ee(r)||k(r).isRateLimited)throw r;return t(dr(
e),n)}}}function Kg(t){try{t.finalize?.()}catch{}}function sm(t){let e="unsafeHandle"in t;return Ln(We(t,(n,r)=>{let o=Ts(
t,n);try{return r.length?o.all(...r):[o.run()]}catch(s){throw e&&Kg(o),s}}))}function im(t){return Ln(We(t,(e,n)=>t.all(
e,n)))}function am(t){let e=om((n,r)=>t.all(n,r));return{dialect:"sqlite",query:We(t,e)}}function cm(t){return{dialect:"\
sqlite",query:om(async(e,n)=>(await t.execute({sql:e,args:n})).rows)}}function ha(t){let e=(n,r)=>t.prepare(n).bind(...r);
return{dialect:"sqlite",isBinding:!0,query:async(n,r)=>(await e(n,r).all()).results}}function lm(t){let{query:e}=ha(t);async function n(r,o){
let[s]=/"\w+"/.exec(r)??[],i=[t.prepare(`DELETE FROM ${s} WHERE 0`),t.prepare(r).bind(...o)];return(await t.batch(i))[1]?.
results}return{dialect:"sqlite",isBinding:!0,query:(r,o)=>(Sr(r)?n:e)(r,o)}}function um(t){async function e(n){try{return await t.
unsafe(`BEGIN; COMMIT; ${n}`)}catch(r){throw/within a transaction/.test(`${r}`)?aa():r}}return Ln(async(n,r)=>Sr(n)?(await e(
"SELECT 1"),t.unsafe(n,r)):xs(e,Os(n,r)))}function dm(t){async function e(n,r){try{return(await t.execute({sql:n,args:r})).rows}catch(o){throw Rs.isBusy(o)&&await t.
reconnect?.(),o}}return fm(t,e,n=>t.executeMultiple(n))}function mm(t){function e(o){if(!t.open)throw new Error("the dat\
abase is not open");try{return o()}finally{t.inTransaction&&t.exec("ROLLBACK")}}let n=We(t,(o,s)=>e(()=>{let i=Ts(t,o);return t.
exec("BEGIN; SELECT count(*) FROM sqlite_master"),i.all(...s)})),r=We(t,o=>e(()=>t.exec(o)));return fm(t,n,o=>r(o,[]))}function fm(t,e,n){
let r;return Ln(hs(async(o,s)=>(r??=await Vg(t,e,n),Sr(o)?(r&&await t.sync?.(),e(o,s)):xs(n,`BEGIN IMMEDIATE; ${Os(o,s)}\
; COMMIT`))))}async function Vg(t,e,n){try{if(!t.sync)return!1;await t.sync()}catch(s){if(/sync.{0,4}not.?supported/i.test(
`${s}`))return!1;throw s}let r="SELECT file FROM pragma_database_list WHERE name = 'main'",[o]=await e(r,[]);if(await pa(
n,"BEGIN IMMEDIATE; COMMIT",`(${r}) <> ${kr(o.file)}`))return!0;throw O("this embedded replica is in offline mode, so it\
 writes to its own copy",'Give the locks a client for the primary: createClient({ url: "libsql://\u2026" })')}var pm="createPool({ ...mysql2Options, uri }) from mysql2",Pn=`Give the locks a client of their own, such as new Pool({ \
...pgOptions, connectionString }) from pg, or ${pm}`,Yg=`supports MySQL only through a mysql2 pool. Pass ${pm}, or Drizz\
le's db.$client if it is one`;function hm(t){let e=$d(t);if(e)return Fd(e);let n=Xg(t);if(n)throw new TypeError(`databas\
e() ${n}.`);let r=t,o=we(t),{protocol:s,options:i}=Object(t);if(o("prepare","syncUntil"))return mm(r);if(o("executeMulti\
ple")&&s==="file")return dm(r);if(o("prepare","all","batch"))return o("reconnect")?am(r):im(r);if(o("prepare","batch","g\
etBookmark"))return lm(r);if(o("prepare","batch")&&!o("pragma"))return ha(r);if(o("prepare"))return sm(r);if(o("execute",
"batch"))return cm(r);if(o("begin","unsafe"))return i?.adapter==="sqlite"?um(r):Yd(r);if(o("query","createQueryBuilder"))
return Jd(r);if(o("query","Client"))return Qd(r);if(o("query","escapeLiteral"))return Vd(r);if(o("query","unsafe","trans\
action"))return Xd(r);if(o("query","execProtocol"))return zd(r);if(o("query"))return Ss(r);throw new TypeError(`database\
() expects a supported PostgreSQL, MySQL or SQLite client. ${Pn}.`)}function Xg(t){let e=we(t);if(t===void 0)return"got \
undefined instead of a client. In a Worker, check the name of the D1 binding";if(typeof t=="string")return`expects a Pos\
tgreSQL, MySQL or SQLite client, not a URL. ${Pn}`;let{adapter:n,type:r}=Object(Object(t).options);if(e("escapeId")||e("\
getConnection","of")||/mysql|mariadb/.test(n??r))return Yg;if(e("collection"))return'does not support MongoDB. Use mongo\
db() from "holdfast/mongodb"';if(e("authenticate"))return`does not support Sequelize. ${Pn}`;if(ps(t))return`does not ac\
cept Prisma, and store.transaction() supports only Prisma 7. ${Pn}`;if(e("parallelize")||e("getDatabaseInstance"))return`\
does not support the sqlite3 package. Instead, ${xn}`;if(e("prepare","push","pull"))return"does not support @tursodataba\
se/sync, which writes to a local copy. Use @tursodatabase/serverless";if(e("prepare","pragma","sync")&&!e("syncUntil"))return"\
does not support this version of libsql, which can lose a lock once the file has been busy. Upgrade to 0.5 or later";if(e(
"savepoint")||e("rollback")||e("release")||e("prepare","all","batch")&&!e("close"))return`does not accept a transaction \
or a pooled connection. ${Pn}`;if(e("select")||e("selectFrom")||e("$transaction"))return`does not accept a query builder\
, which is only for store.transaction(). ${Pn}`}var Ee=t=>t.replace(/[%\0]/g,encodeURIComponent),ym=t=>t.replace(/%(25|00)/g,decodeURIComponent);function ya(t){let e=Sc(t);if(typeof t?.release!="function"&&T("lease",t,"a lease from request, acquire or restore"),!e)
throw new E(`This lease was created by an incompatible version of holdfast. ${Xn}`);if(e.isOfQuorum)throw new E("A quoru\
m lease cannot be guarded. Acquire the lock in this database alone.",{lockName:t.name});let n=se(e.token);if(n>1&&n<1/0)
throw new E('A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit\
.',{lockName:t.name});let{name:r,names:o=[r],fence:s}=t,i=e.keys.lock.slice(0,-e.keys.name.length);return{keys:o.map(a=>Ee(
i+a)).sort(),name:r,names:o,fence:s,ttl:e.ttl}}var km="TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))",As=`(${km} DIV 1000)`,vs="UNHEX(SHA2(?, 256))",gm="/\
*M! SET STATEMENT max_statement_time = 5 FOR */ SELECT /*+ MAX_EXECUTION_TIME(5000) */",wm="LIMIT 4294967295",Em=t=>`\`${t.
replaceAll("`","``")}\``,bm=t=>`CREATE TABLE IF NOT EXISTS ${t} (
  id binary(32) PRIMARY KEY,
  name longblob NOT NULL,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state longblob NOT NULL,
  INDEX (lives)
) ENGINE = InnoDB`;function Sm(t=_n,e){if(!/^([a-z_][a-z\d_]*\.)?[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database\
(): table must be "table" or "database.table" in lowercase, but got ${Bt(t)}.`);let n=t.split(".").map(Em).join("."),r=e&&
!t.includes(".")?`${Em(e)}.${n}`:n;return{errors:Id,mustReadFirst:!0,schema:`${bm(n)};
`,createSql:[bm(r)],readSql:`${gm} ${km} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(state, '{}') AS state, 0 AS applied
FROM (SELECT 1) AS one LEFT JOIN ${r} ON id = ${vs} ${wm}`,listSql:`SELECT name AS \`key\` FROM ${r} WHERE instr(name, ?\
) = 1 AND expires >= ${As} ${wm}`,onPrimary:o=>o.startsWith(gm)?`${o.replace(`
FROM`,`, @@read_only AS read_only, @@innodb_read_only AS innodb_read_only
FROM`)} FOR UPDATE`:o,reserve:o=>{let[s,i]=o==="preempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${r} SET revis\
ion = ${s}${As}
WHERE id = ${vs} AND (abs(${As} - abs(revision)) >= ${1e3} ${i})`},write:(o,{from:s,version:i,fence:a,expires:c,lives:l,
state:u})=>{let d=`SET version = ${i}, revision = 0, fence = ${a}, expires = ${c}, lives = ${l}, state = ?`,m=JSON.stringify(
u);if(!s.version)return[`INSERT INTO ${r} ${d}, id = ${vs}, name = ?`,[m,o,o]];let f=`version = ${s.version} AND revisio\
n = ${s.reservedAt}`;return[`UPDATE ${r} ${d} WHERE id = ${vs} AND ${f}`,[m,o]]},sweepSql:`DELETE FROM ${r} WHERE lives \
< ${As} ORDER BY lives, id LIMIT 100`,guard({name:o}){throw new E("Guarded transactions are not supported in MySQL. Comp\
are lease.fence in your own UPDATE instead.",{lockName:o})}}}var Tm="this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table",Rm="Check the database n\
ame and the pooler's settings",zg=[[/^28\w+ .*pg_hba/,"Enable TLS in the client if the server requires it, or check the \
username and pg_hba.conf"],[/^28\w+ |SASL/,B.login],[/^3D000/,"Check the database name"],[/^42501 .*row-level/,"Create a\
 policy that gives only this role access to every row of the lock table"],[/^42501 .*permission denied for database/,"Gr\
ant this role CONNECT on the database"],[/^42501/,`Grant ${Tm}`],[/^42703/,B.otherTable],[/^22P05/,"Use only characters \
from the database's encoding in lock names"],[/^HF005/,"Connect only to the coordinator"],[/^54000/,wn,"too-large"],[/after calling end|^CONNECTION_ENDED/,
B.closed],[/^25006/,"Connect to the primary, because a replica cannot grant locks","transient"],[/^53300/,B.connections,
"transient"],[/^08P01 no such database/,Rm,"permanent"],[/^08P01 (no such user|.*authentication failed)/i,B.login,"perma\
nent"],[/^08P01 SSL required/,"Enable TLS in the client","permanent"],[/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/,
"Check the connection parameters","permanent"],...ms,[/^08P01 bouncer config error/,Rm,"transient"],[/tenant.*user.*not found/i,
B.login,"transient"],[/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/,"Try again later","transient"],
[/^(0A|2[23]|3F|42|54)\w{3} /,vt("PostgreSQL"),"permanent"]],Jg={HF003:"on each subscriber first, and then here",42501:"\
as a role that has permission"},Om={isBusy:t=>/^(40001|40P01)$/.test(A(t)),isMissing:t=>/^(42P01|3F000)$/.test(A(t)),isWriteRefused:t=>/^(25006|42501)$/.
test(A(t)),isCreatedByAnother:t=>/^(23505|42P06|42P07|42710)$/.test(A(t)),creationRefusal(t,e){let n=Jg[A(t)];if(n)return O(
C(t),`Create the lock table ${n}:

${e}
Then grant ${Tm}`)},explain:t=>An(t,zg)};function xm(t){try{return/^(25P03|CONNECTION_CLOSED) |is not queryable/.test(lt(
t))}catch{return!1}}var dt="(extract(epoch FROM greatest(now(), clock_timestamp())) * 1000000)::bigint",Ae="floor(extract(epoch FROM greates\
t(now(), statement_timestamp())) * 1000)::bigint",_t="version, revision, fence, expires, lives, state",Lt=(t,e="false")=>`${t}\
::text AS time, coalesce(version, 0)::text AS version, coalesce(revision, 0)::text AS revision,
  coalesce(fence, 0)::text AS fence, coalesce(state, '{}') AS state, (${e})::int::text AS applied`,Nn=t=>`abs(${t} - abs\
(revision)) < ${1e3}`,Rr="set_config('synchronous_commit', 'off', true)",Tr="CASE WHEN current_setting('synchronous_comm\
it') = 'off' THEN set_config('synchronous_commit', 'on', true) END",ga=1752132708,Zg=t=>`holdfast ${t} `,Pt=({name:t},e)=>`\
hashtextextended('${Zg(t)}' || ${e}, 0)`,ew=t=>`\\u${t.charCodeAt(0).toString(16).padStart(4,"0")}`,In=t=>JSON.stringify(
t).replace(/[^\0-~].{0,4096}/gs,e=>e.replace(/[^\0-~]/g,ew)),Am="has_table_privilege(to_regclass('pg_catalog.pg_dist_loc\
al_group'), 'SELECT')",vm="EXISTS (SELECT FROM pg_catalog.pg_dist_local_group WHERE groupid <> 0)";var tw=`^[{]"${Y}":[[]"[0-9]{${ue}}[+][^"]*",[0-9]+]}$`,nw=500,rw=4;function Cm(t){let{quotedName:e}=t,[n,r,o,s]=["$2::t\
ext","$3::text","$4::text::bigint","$5::text::bigint"],i=`WITH seen AS (
  SELECT time, time / 1000 AS now, version, revision, fence, state, split_part(coalesce(state, ''), '"', ${rw}) AS recor\
d
  FROM (SELECT ${dt} AS time OFFSET 0) AS clock LEFT JOIN ${e} AS stored ON key = $1::text),
acquired AS (
  INSERT INTO ${e} AS stored (key, ${_t})
  SELECT $1::text, time, 0, time, now + ${o}, (now + ${s} + ${3599999}) / ${36e5} * ${36e5},
    format('{"${Y}":["%s+%s%s",%s],"":[%s,%s]}',
      time, ${r}, translate(substr(record, ${ue+1}, ${de}), '+', '.'), now + ${s},
      ${n}, now + ${o})
  FROM seen
  WHERE CASE
    WHEN ${Nn("now")} OR left(state, ${nw}) !~ '${tw}' THEN false
    WHEN time <= greatest(version, ('0' || left(record, ${ue}))::bigint) THEN false
    WHEN strpos(record, ${r}) > 0 THEN false
    ELSE pg_try_advisory_xact_lock(${Pt(t,"$1::text")}) END
  ON CONFLICT (key) DO UPDATE SET (${_t}) = (${_t.replace(/\w+/g,"excluded.$&")})
    WHERE (stored.version, stored.revision) = (SELECT version, revision FROM seen)
  RETURNING ${Tr})
SELECT ${Lt("time","EXISTS (SELECT FROM acquired)")} FROM seen`,a=`format(',"":[%s,%s]', ${n}, expires)`,c=`WITH release\
d AS (
  UPDATE ${e}
  SET version = greatest(version + 1, ${dt}), revision = 0, expires = 0, state = replace(state, ${a}, '')
  WHERE key = $1::text AND NOT ${Nn(Ae)}
    AND expires >= ${Ae} AND strpos(state, ${a}) > 0 AND strpos(state, '"${Q}":') = 0
  RETURNING ${Rr})
SELECT ${Lt(dt,"EXISTS (SELECT FROM released)")} FROM (SELECT) AS one LEFT JOIN ${e} AS stored ON key = $1::text`,l=d=>`\
format('"":[%s,%s]', ${n}, ${d})`,u=`WITH clock AS (
  SELECT time, time / 1000 AS now, time / 1000 + $3::text::bigint AS until FROM (SELECT ${dt} AS time OFFSET 0) AS once)\
,
extended AS (
  UPDATE ${e} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = until,
    lives = greatest(lives, (until + ${3599999}) / ${36e5} * ${36e5}),
    state = replace(state, ${l("expires")}, ${l("until")})
  FROM clock
  WHERE key = $1::text AND expires < until AND expires >= now AND strpos(state, ${l("expires")}) > 0
    AND (until - expires >= ${1e3} OR NOT ${Nn("now")})
  RETURNING ${Tr})
SELECT ${Lt("time","EXISTS (SELECT FROM extended)")} FROM clock LEFT JOIN ${e} AS stored ON key = $1::text`;return(d,{name:m,
args:f})=>{if(m==="acquire"||m==="queue-acquire")return ow(i,d,f);if(m==="extend")return sw(u,d,f);if(m==="release"||m===
"queue-release")return iw(c,d,f)}}function ow(t,e,n){let{token:r,ttl:o,recordTtl:s,waited:i,wantsTimeLeft:a,address:c,entryTtl:l,
fair:u,...d}={...q("acquire",n),...q("queue-acquire",n)};if(!s||i)return;let m=[e,In(r),N(r),o,s];return{statement:[t,m],
reply:f=>b("granted",Number(o),`${f}`)}}function sw(t,e,n){let{token:r,ttl:o,...s}=q("extend",n);if(o)return{statement:[
t,[e,In(r),o]],reply:()=>b("held",Number(o))}}function iw(t,e,n){let{token:r,keepFor:o,recordTtl:s,address:i,nextToken:a,
nextTtl:c,...l}={...q("release",n),...q("queue-release",n)};if(!(o!=="0"||Ke(r)))return{statement:[t,[e,In(r)]],reply:()=>b(
"freed")}}var Nt="",aw=(t="")=>jt(t)?"":_e(t),ft=class{queueSlack=100;now;#e;#t;#n;#r;#o;#s=[];#i;#a={};#c=new Map;constructor(e,n){
this.#e=e,this.#t=n,this.#n=n.time,this.now=Math.floor(n.time/1e3),this.#r=n.fence,this.#o=new Map(Object.entries(n.state));
let r=this.#o.get(Y);if(r){let[o,s]=r;this.#o.set(Y,[o,Math.max(s,this.now)])}}get isChanged(){return this.#f(),!!this.#i}touch(){
this.#i!=="grant"&&(this.#i="durable")}get isHeld(){return!!this.#d(Nt)}run(e){let n=this.#u(),r=e(this),o=this.#u(),s=o.
fence>n.fence,i=!!o.holder&&o.holder!==n.holder;return(s||i)&&(this.#i="grant",this.#r=s?o.fence:0),{reply:r}}runUnlessItGrants(e,n={}){
this.#f();let r=this.#l();this.#a=n;let o=this.run(e);if(this.#f(),this.#a={},this.#i!=="grant")return o;r()}#l(){let e=new Map(
this.#o),n=[...this.#s],r=this.#i,o=this.#r;return()=>{this.#o=e,this.#s=n,this.#i=r,this.#r=o}}change(){this.#f();let e=[
...this.#o].filter(([r])=>this.#d(r)),n=e.map(([r,[o,s]])=>s);return{from:this.#t,version:Math.max(this.#t.version+1,this.#n),
fence:this.#r,expires:this.#d(Nt)?.expires??0,lives:Math.ceil(Math.max(this.now,...n)/36e5)*36e5,state:Object.fromEntries(
e),kind:this.#i??"lazy",messages:this.#s}}#u(){return{holder:aw(this.#d(Nt)?.value),fence:Number(W(this.#d(Y)?.value).lastFence)}}#d(e){
let n=this.#a[e]??this.#o.get(e);if(!n)return;let[r,o]=n;return this.now<=o?{value:r,expires:o}:void 0}#m(e){return e?.slice(
0,-this.#e.length)??"none"}time(){return this.#n++}get(e){return this.#d(this.#m(e))?.value}set(e,n,r){if(this.get(e)===
n&&this.pttl(e)===r)return;let o=this.#m(e);this.#o.set(o,[n,this.now+r]),o!==Q&&this.touch(),this.#i??="lazy"}getSorted(e){
let n=this.#c.get(e)??{value:new at(this.get(e))};return this.#c.set(e,n),n.value}setSorted(e,n,r){this.#c.set(e,{value:n,
px:r})}#f(){let e=[...this.#c];this.#c.clear();for(let[n,{value:r,px:o}]of e)o!==void 0&&this.set(n,JSON.stringify(r),o)}delete(e){
this.#c.delete(e),this.#o.delete(this.#m(e))&&(this.#i??="lazy")}pttl(e){let n=this.#d(this.#m(e));return this.#c.get(e)?.
px??(n?n.expires-this.now:-2)}prolong(e,n){let r=this.get(e);r!==void 0&&n>this.pttl(e)&&this.set(e,r,n)}keys(){return[...this.#o.
keys()].filter(e=>this.#d(e)).map(e=>e+this.#e)}publish(e,n){this.#s.push([e,n]),this.#i??="lazy"}};var wa="stalled:",cw=100,lw={token:"",recordTtl:"",address:""};async function _m(t,e,n){let{lock:r,steps:o,row:s,isReserved:i}=n,
a=new ft(r,s);if(!i){s.version||await t.write(r,a.change());return}let{state:c=s.state,hasTerminated:l=!1}=a.isHeld?{}:await dw(
t,e,n),u=new ft(r,{...s,state:c,fence:0}),d=l?void 0:o.map(({script:m})=>uw(u,r,m));return await t.write(r,u.change())===
"written"?d:void 0}function Lm({kind:t,state:e}){let{[wa]:n,...r}=e;return t==="grant"?r:e}function uw(t,e,n){let r=t.runUnlessItGrants(
n);if(r)return r;let o=t.isHeld,s=t.runUnlessItGrants(n,o?{[Q]:["",0]}:{[Nt]:[".",t.now+cw]});if(o&&!t.isHeld){let i=new ct(
t,[e,Y+e,Q+e],lw);i.wake(i.first())}return s??{error:mw()}}async function dw(t,e,{lock:n,row:r}){let o=Math.floor(r.time/
1e3),{[wa]:s,...i}=r.state,a=JSON.parse(s?.[0]??"{}"),c={},l=!1;for(let u of await t.sendIfAllowed(e.blockers,[Ee(n)])){
let[d="",m,f]=ut(u,"progress","stalled","ttl").map(String),p=a[d]??o-Number(m);c[d]=p,o-p>Number(f)&&(await t.sendIfAllowed(
e.terminate,[Ee(n),d])).length&&(l=!0)}return Object.keys(c).length&&(i[wa]=[JSON.stringify(c),o+48*36e5]),{state:i,hasTerminated:l}}
function mw(){return new w("the holder is in a guarded transaction",{hint:"It cannot start another one, so retry once it\
s open transactions have ended, or terminate their connections",kind:"blocked"})}var Pm="HF002",Ea="HF002",Or="25P02";function Nm(t){let{code:e,message:n}=Object(t);return e===Or?!0:typeof n=="string"&&
n.startsWith("Transaction query already complete")}function ve(){let t="This transaction has ended. Await every statemen\
t inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";return Object.
assign(new Error(t),{code:Ea})}function pt(t){return new Error("PostgreSQL rolled the transaction back because a stateme\
nt in it failed. Await every statement, and do not catch that error inside the callback.",t)}function Im(){return new Error(
"A COMMIT or ROLLBACK in the callback's SQL ended the guarded transaction, and what followed it ran unguarded. Remove it\
, or run that SQL under the lock without transaction(). RESET ALL also causes this error, but then everything was rolled\
 back. Reset each setting by name instead.")}function Dm(t,e){return new Error(`The transaction lost its connection, pro\
bably because it was idle for the lease's TTL (${t} ms). Call slow services before the transaction, or increase "ttl".`,
{cause:e})}var qm="holdfast.guarded",Mm=`SELECT current_setting('${qm}')::int`,fw=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPT\
ION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = '${Pm}', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,pw=`IF pg_is_in_recovery() THEN
  RAISE USING ERRCODE = '25006', MESSAGE = 'A transaction on a standby cannot be guarded. Run it on the primary';
END IF;`,hw=`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] L\
OOP
    EXIT WHEN version() LIKE '%emscripten%';
    BEGIN
      IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND ttl * interval '1 ms' THEN
        PERFORM set_config(setting, ttl::text, true);
      END IF;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
  END LOOP;`;function Fm(t){let{name:e,quotedName:n}=t,r=`FROM ${n} AS stored WHERE key = ANY (keys)`,o=`IF current_sett\
ing('transaction_isolation') <> 'read committed' THEN
    BEGIN PERFORM ${r} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
  END IF;`,s=`DO $holdfast$ DECLARE
lease json; keys text[]; ttl int; inside text; here text; setting text; seqscan text = current_setting('enable_seqscan')\
;
BEGIN
${fw}
${pw}
IF to_regclass('${n}') IS NULL THEN
  RAISE USING ERRCODE = '42P01', MESSAGE = 'The lock table ${e} does not exist. Check that this is the database of the l\
ocks, and that no migration tool dropped the table';
END IF;
PERFORM set_config('${qm}', '1', true), set_config('enable_seqscan', 'off', true);
FOR lease IN SELECT convert_from(decode(split_part(part, ' ', 1), 'hex'), 'UTF8')
  FROM unnest((string_to_array(current_query(), '/*' || ' lease in ${e}: '))[2:]) AS part
LOOP
  keys = ARRAY(SELECT json_array_elements_text(lease->'keys'));
  ttl = lease->>'ttl';
  ${hw}
  PERFORM pg_try_advisory_xact_lock_shared(${ga}, ttl);
  PERFORM pg_advisory_xact_lock_shared(${Pt(t,"key")}) FROM unnest(keys) AS key;
  ${o}
  IF (SELECT count(*) ${r} AND fence = (lease->>'fence')::bigint) < cardinality(keys) THEN
    RAISE USING ERRCODE = 'HF001', MESSAGE = lease->>'refusal';
  END IF;
END LOOP;
IF NOT FOUND THEN
  RAISE USING ERRCODE = 'HF004', MESSAGE = 'The comment after the guard was removed. Send the guard to PostgreSQL unchan\
ged';
END IF;
PERFORM set_config('enable_seqscan', seqscan, true);
END $holdfast$`,i="FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted",a=`SELECT concat_ws(' ',\
 pid, extract(epoch FROM state_change), bytes_processed) AS progress,
  CASE WHEN wait_event = 'ClientRead' AND bytes_processed IS NULL
    THEN extract(epoch FROM statement_timestamp() - state_change) * 1000 ELSE 0 END::text AS stalled,
  ttl::text, pid
FROM pg_stat_activity AS session LEFT JOIN pg_stat_progress_copy USING (pid),
  LATERAL (SELECT min(objid::bigint) AS ttl ${i} AND objsubid = 2 AND classid = ${ga}) AS guard
WHERE session.datname = current_database() AND wait_event IN ('ClientRead', 'ClientWrite')
  AND (state = 'active' OR state LIKE 'idle in transaction%') AND ttl IS NOT NULL
  AND ${Pt(t,"$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${i} AND objsubid = 1)
  AND NOT EXISTS (SELECT FROM ${n} WHERE key = $1::text AND expires >= ${Ae})`;return{guard({keys:c,names:l,fence:u,ttl:d}){
let m=`Lost lock ${fs(l)} in ${e}: another caller has claimed it, or the table was dropped`;return`${s}; /* lease in ${e}\
: ${vn(JSON.stringify({keys:c,fence:u,ttl:d,refusal:m}))} */`},blockers:a,terminate:`SELECT pg_terminate_backend(pid) FR\
OM (${a}) AS blocker WHERE progress = $2::text`}}function $m(t=tm){let[,e,n]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(t)??[];if(!n)throw new TypeError(`da\
tabase(): table must be "schema.table" in lowercase, but got ${Bt(t)}.`);let r=`"${e}"."${n}"`,o=`${r} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50)`,s=`CREATE INDEX ON ${r} (lives)`,i=u=>`WITH no_op AS (UPDATE ${r} SET revision = revision WHER\
E false) ${u}`,{guard:a,blockers:c,terminate:l}=Fm({name:t,quotedName:r});return{errors:Om,schema:`CREATE SCHEMA IF NOT \
EXISTS "${e}";
CREATE TABLE IF NOT EXISTS ${o};
DO E'BEGIN
  IF (SELECT count(*) FROM pg_index WHERE indrelid = ''${r}''::regclass) < 2
  THEN ${s}\\x3b END IF\\x3b
END';
`,createSql:[`DO $holdfast$ BEGIN
IF to_regclass('${r}') IS NOT NULL THEN RETURN; END IF;
IF ${Am} THEN
  IF ${vm} THEN
    RAISE USING ERRCODE = 'HF005', MESSAGE = 'this is a Citus worker, whose lock table the other nodes would not share';\

  END IF;
END IF;
IF to_regnamespace('"${e}"') IS NULL THEN CREATE SCHEMA "${e}"; END IF;
CREATE TABLE ${o};
${s};
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${e}' AND tablename = '${n}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would include the lock table, which stops replication to subsc\
ribers that lack it';
END IF;
END $holdfast$`],readSql:`SELECT ${Lt(dt)} FROM (SELECT) AS one LEFT JOIN ${r} AS stored ON key = $1::text`,listSql:`SEL\
ECT key FROM ${r} WHERE starts_with(key, $1::text) AND expires >= (SELECT ${Ae})`,onPrimary:i,reserve:u=>{let[d,m]=u==="\
preempting"?["-","OR revision > 0"]:["",""];return`WITH reserved AS (UPDATE ${r} SET revision = ${d}${Ae}
  WHERE key = $1::text AND (NOT ${Nn(Ae)} ${m}) RETURNING *)
SELECT ${Lt(dt)}, ${Rr} FROM reserved`},write:yw({name:t,quotedName:r}),sweepSql:`DELETE FROM ${r} WHERE key IN (SELECT \
key FROM ${r} WHERE lives < ${Ae} LIMIT 100 FOR UPDATE SKIP LOCKED)`,fastPath:Cm({name:t,quotedName:r}),guard:a,whileBlocked:(u,d)=>_m(
u,{blockers:i(c),terminate:i(l)},d)}}function yw(t){let{quotedName:e}=t,n=(a,c)=>`WITH allowed AS (SELECT CASE
  WHEN $7::text <> 'grant' THEN true
  WHEN ${a} THEN pg_try_advisory_xact_lock(${Pt(t,"$1::text")}) END AS ok),
written AS (${c} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' ELSE 'conflict' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($8::text::json) AS m) AS messages,
  CASE WHEN $7::text = 'lazy' THEN ${Rr} ELSE ${Tr} END AS commit
FROM allowed`,r="$2::text::bigint, 0, $3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text",o="key = $1::text \
AND version = $9::text::bigint AND revision = $10::text::bigint",s=n(`NOT EXISTS (SELECT FROM ${e} WHERE key = $1::text)`,
`INSERT INTO ${e} (key, ${_t}) SELECT $1::text, ${r} FROM allowed WHERE ok ON CONFLICT DO NOTHING`),i=n(`EXISTS (SELECT \
FROM ${e} WHERE ${o})`,`UPDATE ${e} SET (${_t}) = (${r}) WHERE ${o} AND (SELECT ok FROM allowed)`);return(a,c)=>{let{from:l,
version:u,fence:d,expires:m,lives:f,kind:p,messages:h}=c,y=Lm(c),g=[a,u,d,m,f,In(y),p,JSON.stringify(h)].map(String);return l.
version?[i,[...g,`${l.version}`,`${l.reservedAt}`]]:[s,g]}}function ba(t,e=0,n=0){let r=Math.min(250,2**t),o=n>e?n-e:1/0;return Math.random()*Math.max(r,Math.min(8e3,o,4*t*(e-50)))}
function Dn(t){return new Promise(e=>setTimeout(e,ba(t)))}async function Um(t,e){let n,r=!1,o;function s(u){let{commit:d}=u;return u.commit=m=>{let f=d(m);return o??=f,f},n=e(u),
n.finally(()=>{r=!0})}async function i(){r||await En()}let a=await t.transaction(s).finally(i),c=await o;if((r||c===void 0)&&
await n,c?.response?.command==="ROLLBACK")throw pt();return a}function Hm(t){let{rollback:e}=t,n;return t.rollback=r=>(t.
isCompleted()||(n=r),e(r)),()=>n}var jm=String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`,ka=t=>new RegExp(`^${jm}(?:${t})${jm}$`,"i"),gw=ka("commit\
|rollback"),ww=ka("commit"),Ew=ka("(?:rollback|abort)(?: work| transaction)?;?"),xr=t=>ww.test(t),Ar=t=>Ew.test(t),qn=class{#e="\
open";#t=!1;#n="none";#r;get hasEnded(){return this.#e==="ended"}get isReturned(){return this.#t}async run(e){try{let n=await e();
if(this.#n==="rolled back")throw pt();if(this.#n==="failed")throw this.#r;return n}finally{this.#t=!0}}allows(e){return this.#e===
"open"&&!gw.test(e)}async intercept(e,n){if(this.#t)return this.#i(e);if(this.#e==="open")return xr(e)?this.#o(n):this.#s(
n);if(!xr(e)&&!Ar(e))throw ve();return Ar(e)&&this.#n==="failed"&&(this.#n="none"),this.#s(n)}async#o(e){try{let n=await this.#s(
e);return this.#n=n.command==="ROLLBACK"?"rolled back":"committed",n}catch(n){throw this.#n="failed",this.#r=n,n}}async#s(e){
this.#e="ending";let n=await e();return this.#e="ended",n}#i(e){if(Ar(e))return Wm("ROLLBACK");if(xr(e)&&this.#n==="comm\
itted")return Wm("COMMIT");throw ve()}};function Wm(t){return{command:t,rowCount:null,rows:[],fields:[]}}function Cs(t,e){
function n(r,o){let s=Reflect.get(Object.hasOwn(e,o)?e:t,o);return typeof s=="function"?s.bind(t):s}return new Proxy(t,{
get:n})}var _s=t=>({sql:t,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[t],parameters:[]}});async function Gm(t,e){
let n=new qn,r=t.getExecutor(),o=r.provideConnection.bind(r);return r.provideConnection=s=>o(i=>s(bw(i,n))),await o(Sw),
n.run(e)}function bw(t,e){let n=kw(t);function r(s,...i){return e.allows(s.sql)?n(s,...i):e.intercept(s.sql,()=>n(s,...i))}
function o(...s){if(e.isReturned)throw ve();return t.streamQuery(...s)}return Cs(t,{executeQuery:r,streamQuery:o})}function kw(t){
let e=0;return async(n,...r)=>{if(e>0&&xr(n.sql)){let s=await t.executeQuery(_s("SELECT 1")).then(()=>{},A),i=await t.executeQuery(
n,...r);return s===Or?{...i,command:"ROLLBACK"}:i}e++;let o=await t.executeQuery(n,...r);return e--,o}}var Bm=new WeakSet;
async function Sw(t){if(Bm.has(t))return;Bm.add(t);let e="SELECT 1",n=Object.assign(Object(e),{text:e,state:"error",submit(r){
return Ct(r),new Error("a probe is not sent")},handleError(r,o){Hd(o),n.callback(null,{rows:[]})},callback(){}});await t.
executeQuery(_s(n)).catch(()=>{})}var Km=()=>{};function Rw(t,e){function n(r,...o){let s=typeof r=="string"?{text:r}:r??{},{text:i=""}=s,a=()=>t.query(r,
...o);if(e.allows(i))return a();let c=[...o,s.callback].find(l=>typeof l=="function");if(s.handleError)return Tw(s,c);if(!c)
return e.intercept(i,a);e.intercept(i,()=>t.query(i)).then(l=>c(null,l),c)}return Cs(t,{query:n,release:Km})}function Tw(t,e){
return t.callback??=e,queueMicrotask(()=>t.handleError?.(ve(),{sync:Km})),t}async function Sa(t,e){let n=await new Promise(
(o,s)=>t.connect((i,a)=>(Ct(a),i?s(i):o(a)))),r=new qn;try{return await r.run(()=>e(Rw(n,r)))}finally{n.release(!r.hasEnded)}}function Ow(t){let{savepoint:e,begin:n}=t??{};return!!e&&!n}var Ra=Symbol("holdfast"),xw=/^(commit|rollback|prepare transaction ')$/,
Aw="transaction() cannot guard this version of postgres.js. Update to version 4, or use pg.";async function Ta(t){if(!Ow(
t))return;let e=await _w(t),n=Lw(e),{reserved:r}=e,o,s=()=>o??(e.reserved===r?void 0:ve());function i(c){let{reject:l,strings:u}=c,
d=s();if(d)return d;xw.test(`${u[0]}`)&&(o=ve()),u[0]==="commit"&&Cw(c),c.reject=m=>{vw(m,c)&&(o=m),l(m)}}function a(c){
let{file:l,savepoint:u}=c;return n.set(c.unsafe("").handler,i),c.file=(...d)=>{let m=l(...d);return n.set(m.handler,i),m},
c.savepoint=async(...d)=>{let m=s();if(m)throw m;if(Array.isArray(d[0]))return c.savepoint(p=>p(...d));let f=d.pop();return u(
...d,p=>f(a(p)))},c}a(t)}function vw(t,e){let{syscall:n,path:r,query:o}=Object(t);return!n||r?!1:!e.cursorFn||o===e.string}
function Cw(t){let{resolve:e,reject:n}=t;t.resolve=r=>{r.command==="ROLLBACK"?n(pt()):e(r)}}function _w(t){return new Promise(
(e,n)=>{function r(o){return e(o),!0}t.unsafe("",[],{onexecute:r}).then(()=>n(new E(Aw)),n)})}function Lw(t){if(t[Ra])return t[Ra];
let e=new WeakMap,{execute:n}=t;return t[Ra]=e,t.execute=r=>{let o=e.get(r.handler)?.(r);return o?(Ar(r.strings.join())?
r.resolve([]):r.reject(o),!0):n(r)},e}var Pw="DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$";function Qm(t){let e=t,
n=we(t);if(e?.isTransaction||n("rollback")||n("$transaction")&&!n("$connect"))throw new E("transaction() opens its own t\
ransaction. In an existing one, run store.guard(lease) first.");if(ps(t))throw new E("transaction() supports Prisma 7, b\
ut not Prisma 8. Execute store.guard(lease) in your own transaction, as shown in holdfast's docs/guarded-transactions.md\
.");if(n("$transaction"))return r=>e.$transaction(o=>Nw(o,r));if(n("begin","unsafe"))return r=>e.begin(o=>Iw(o,r));if(n(
"transaction","selectFrom"))return r=>e.connection().execute(o=>Dw(o,r));if(n("transaction","raw"))return r=>qw(t,r);if(n(
"transaction","execute","select")&&!n("batch"))return r=>Mw(e,r);if(n("connect","Client"))return r=>Sa(e,o=>Fw(o,r));throw new E(
"transaction() expects a pg pool, postgres.js, Drizzle, Kysely, Knex or Prisma 7. In any other transaction or batch, run\
 store.guard(lease) first.")}async function Nw(t,e){let n=async o=>{await t.$executeRawUnsafe(o)===void 0&&await t.$executeRawUnsafe(
o)};async function r(){await En(),await n(Pw).then(void 0,()=>{})}try{return await e(t,n,{keepsCallbackError:!0})}catch(o){
throw await r(),await r(),o}}async function Iw(t,e){await Ta(t);let{rollback:n}=t,r=!1;return n&&(t.rollback=()=>(r=!0,n())),
e(t,o=>t.unsafe(o),{hasEnded:()=>r})}function Dw(t,e){return Gm(t,()=>t.transaction().execute(n=>e(n,r=>n.executeQuery(_s(
r)))))}function qw(t,e){return Um(t,n=>e(n,o=>n.raw(o),{hasEnded:()=>n.isCompleted(),getRollbackError:Hm(n)}))}function Mw(t,e){
let{session:n}=t,r=we(n?.client);if(r("escapeLiteral"))throw new E("transaction() needs a dedicated connection. Give Dri\
zzle a pg Pool, not a Client.");async function o(s){return await Ta(s.session?.client),e(s,i=>s.execute(i))}return!n||!r(
"connect","Client")?t.transaction(o):Sa(n.client,s=>Object.create(n,{client:{value:s}}).transaction(o))}async function Fw(t,e){
try{await t.query("BEGIN");let n=await e(t,r=>t.query(r));return await t.query("COMMIT"),n}catch(n){throw await t.query(
"ROLLBACK").catch(()=>{}),n}}async function $w(t){try{await t(Mm)}catch(e){let n=A(e);if(n===Or)throw pt({cause:e});if(n==="42704"||n==="22P02")throw Im();
if(n!==Ea)throw e}}async function Vm(t,e,n,r={}){let{dialect:o,guard:s,ttl:i}=e;if(o==="sqlite")throw new E("transaction\
() only supports PostgreSQL. In SQLite, run store.guard(lease) first in your transaction or batch.");typeof n!="function"&&
T("callback",n,"a function");let a=Ww(r),c=Qm(t);for(let l=0;;l++){let u=Date.now(),d=!1,m;try{return await c(async(f,p,h={})=>{
a&&await p(`SET TRANSACTION ISOLATION LEVEL ${a}`),await p(s),d=!0;let y=await Hw(n,f).catch(g=>{throw m=Uw(g,h),g});return h.
hasEnded?.()||await $w(p),y})}catch(f){let p=m?m.error:f;if(xm(p)&&Date.now()-u>=i)throw Dm(i,p);if(d)throw p;Bw(p,e,l),
await Dn(l)}}}function Uw(t,e){if(e.keepsCallbackError)return;let n=e.getRollbackError?.();return n!==void 0?{error:n}:Nm(
t)?void 0:{error:t}}async function Hw(t,e){let n=await t(e);return Array.isArray(n)&&await Promise.all(n.filter(jw)),n}function jw(t){
return t instanceof Promise||Object(t)[Symbol.toStringTag]==="Promise"}function Ww(t){let{isolation:e}=De(t,"options",["\
isolation"]);return e!==void 0&&!/^(read committed|repeatable read|serializable)$/.test(e)&&T("isolation",e,'"read commi\
tted", "repeatable read" or "serializable"'),e}function Bw(t,{name:e,names:n},r){let o=A(t);if(o==="HF001"){let s=`Lost \
lock ${fs(n)}: another caller has claimed it, or the lock table was dropped. The transaction did not run. Acquire the lo\
ck again.`;throw new gt(s,{lockName:e,reason:"taken",cause:t})}if(o!=="40001"||r===30)throw t}var Gw=1500,Kw=16,Oa={time:0,version:0,reservedAt:0,fence:0,state:{}},Ls=class{mustReadFirst;#e;#t;constructor(e,n){this.
mustReadFirst=n.mustReadFirst,this.#e=e,this.#t=n}async read(e,{isInspection:n}){let{readSql:r,onPrimary:o}=this.#t,s=[Ee(
e)],i=await(n?this.#o([r,s]):this.#s([o(r),s]));return i?ws(i[0]):Oa}fastPath(e,n){let r=this.#t.fastPath?.(Ee(e),n);if(r)
return async()=>{let o=await this.#s(r.statement);if(!o)return Oa;let s=ws(o[0]);return s.isApplied?(s.version||await this.#r(),
{reply:r.reply(s.time)}):s}}async list(e){return(await this.#o([this.#t.listSql,[Ee(e)]])??[]).map(r=>ym(`${ut(r,"key")[0]}`))}async reserve(e,n){
let[r]=await this.#s([this.#t.reserve(n),[Ee(e)]])??[];if(r===void 0)return;if(r?.outcome!=="written")return ws(r);let s=await this.
read(e,{isInspection:!1});return n==="ordinary"&&Zd(s)?void 0:s}async write(e,n){if(n.from===Oa)return this.#n().then(()=>"\
conflict");let r=await this.#s(this.#t.write(Ee(e),n));return n.from.version||await this.#r(),Ud(r?.[0])}async whileBlocked(e){
return this.#t.whileBlocked?.(this,e)}async#n(){let{createSql:e,schema:n,errors:r}=this.#t;try{for(let o of e)await this.#a(
[o,[]])}catch(o){if(!r.isCreatedByAnother?.(o))throw r.creationRefusal?.(o,n)??r.explain(o)}}async#r(){Math.random()*Kw<
1&&await this.sendIfAllowed(this.#t.sweepSql,[])}async sendIfAllowed(e,n){return this.#e(e,n).then(Cn).catch(()=>[])}#o([
e,n]){let{onPrimary:r,errors:o}=this.#t;return this.#a([r(e),n]).catch(s=>o.isWriteRefused?.(s)?this.#a([e,n]):Promise.reject(
s)).then(Cn,this.#i)}#s(e){return this.#a(e).then(Cn,this.#i)}#i=e=>{let{errors:n}=this.#t;if(!n.isMissing(e))throw n.explain(
e)};async#a([e,n]){let r=Date.now();for(let o=0;;o++)try{return await this.#e(e,n)}catch(s){if(!this.#t.errors.isBusy(s)||
o===30||Date.now()-r>Gw)throw s;await Dn(Math.min(o,6))}}};var P={renewal:0,release:1,request:2,cleanup:3},Cr=4e3,Qw=100,Vw=3e4,Yw=1e4,xa=class{#e=0;#t=0;#n=0;#r=0;onTaskEnded({arrivedAt:e,
startedAt:n}){let r=performance.now();if(r-e>pe&&(this.#r=r+Vw),n<this.#t)return;this.#t=r;let o=r-n;this.#n=Math.min(o,
this.#e),this.#e=o}maxWaitAt(e){return e>=this.#r?Cr:Math.max(Qw,Cr-this.#n)}},Ps=class{#e;#t=Object.values(P).map(()=>new Map);#n=new Map;#r=Ym(
100);#o=Ym(Cr);#s=new xa;constructor(e){this.#e=e}async run(e,n,r){let o=performance.now();if(this.#n.size<this.#e.slots)
this.#n.set(e,o);else{if(this.#i(n))throw this.#o;await this.#a(e,n)}let s=performance.now();try{return await r()}finally{
this.#s.onTaskEnded({arrivedAt:o,startedAt:s}),this.#n.delete(e),this.#l()}}move(e,n){let r=this.#c(e);r&&this.#t[n]?.set(
e,r)}#i(e){return e>=P.request&&(this.#t[e]?.size??0)>=Yw}async#a(e,n){let r=setTimeout(()=>this.#c(e)?.settle(!1),Cr),o=await new Promise(
s=>{this.#t[n]?.set(e,{since:performance.now(),settle:s}),this.#l()});if(clearTimeout(r),!o)throw this.#r}#c(e){let n=this.#t.
find(o=>o.has(e)),r=n?.get(e);return n?.delete(e),r}#l(){let e=performance.now();for(let[n,r]of this.#n){if(e-r<this.#e.
slotTtl)break;this.#n.delete(n)}for(let[n,r]of this.#t.entries()){let o=n===P.request?this.#s.maxWaitAt(e):Cr;for(let[s,
{since:i,settle:a}]of r){if(this.#n.size>=this.#e.slots)return;r.delete(s);let c=e-i<o;c&&this.#n.set(s,e),a(c)}}}};function Ym(t){
return new w("earlier statements from this process are still waiting for a response",{hint:'Check that the database is r\
esponding and that a pg pool has "pgOptions", then use fewer locks at a time or give them more connections',definitive:!0,
retryAfter:t})}var Xw={extend:P.renewal,release:P.release,acquire:P.request,force:P.request,query:P.request,list:P.request};function Xm(t,e,n){
let r=rt.get(t);if(!r)throw O("a database can only run holdfast's own scripts","Use a single version of holdfast");let{kind:o}=oe[r],
{token:s,wantsValue:i}=q(r,n),a=r==="join"||r==="quorum-repair";return{name:r,args:n,script:c=>At[r](c,e,n),priority:r===
"join"?P.renewal:Xw[o],token:o==="acquire"&&!a||o==="release"?s:void 0,isInspection:o==="query"&&!i&&r!=="quorum-query"}}
function zm(t,e,n){let r=[e,`${n}`];return{name:"set",args:r,script:o=>rs(o,[t,""],r),priority:P.request,token:e}}var Jm=({
priority:t})=>t===P.release;function Zm({name:t,args:e},n){let r=Array.isArray(n)&&n[0];if(r==="granted")return!0;if(r!==
"held"||t==="set")return!1;let{kind:o}=oe[t];return o==="acquire"||o==="extend"&&!!q(t,e).ttl}async function tf(t,e,n,r,o){let s=r.length===1&&!o?r[0]:void 0,i=s&&t.fastPath?.(n,s),a;if(r.some(Jm)&&(a=e.take(n)),a&&
s&&!i){let u=await zw(a,t,n,s);if(u)return[u]}let c=Date.now();if(o){let u=await t.reserve(n,o);if(u)return ef(t,e,{lock:n,
steps:r,row:u,readAt:c,hasReservation:!0})}let l;return i?l=await i():l=await t.read(n,{isInspection:r.every(u=>u.isInspection)}),
"reply"in l?[l]:ef(t,e,{lock:n,steps:r,row:l,readAt:c,hasReservation:!1})}async function ef(t,e,{lock:n,steps:r,row:o,readAt:s,
hasReservation:i}){let a=new ft(n,o),c=r.map(d=>{let m=a.run(d.script);return Zm(d,m.reply)&&a.touch(),m});if(!a.isChanged&&
!i)return c;if(!i&&em(o))return;let l=a.change(),u=await t.write(n,l);if(u==="blocked")return t.whileBlocked?.({lock:n,steps:r,
row:o,isReserved:i});if(u==="written")return t.mustReadFirst||e.remember(n,o,l,s),c}async function zw(t,e,n,r){let o=new ft(
n,t),s=o.run(r.script),i=o.change();return o.isHeld||i.kind!=="lazy"?void 0:await e.write(n,i)==="written"?s:void 0}var Jw=1e4,Ns=class{#e=new Map;remember(e,n,{version:r,fence:o,expires:s,lives:i,state:a},c){if(this.#e.delete(e),!s||Object.
keys(a).some(u=>u!==Nt&&u!==Y))return;this.#e.size>=Jw&&this.#e.clear();let l={time:n.time,version:r,reservedAt:0,fence:o,
lives:i,state:a};this.#e.set(e,{row:l,until:c+s-n.time/1e3})}take(e){let{row:n,until:r=0}=this.#e.get(e)??{};return this.#e.
delete(e),Date.now()<r?n:void 0}};var Zw=1e3,eE=200,tE=8,nE={slots:64,slotTtl:3e4},rE=1e5,Is=class{#e;#t;#n;#r=new Ns;#o;#s=new Set;constructor(e,{sharesProcess:n,
connections:r}){this.#e=e,this.#n=new ur({connections:r,shouldResend:ee}),this.#o=n?new Map:void 0,this.#t=new Ps(n?{slots:tE*
(r??1),slotTtl:1/0}:nE)}run(e,n,r=pe){return new Promise((o,s)=>{let i=this.#i(n),a={step:n,priority:i,began:performance.
now(),timeout:r,conflicts:0,resolve:o,reject:s},c=this.#o?.get(e);Aa(a)&&this.#e.fastPath?.(e,n)?this.#u({lock:e,jobs:[a]}):
c?this.#a(c,a):this.#c({lock:e,jobs:[a]})})}#i({priority:e,token:n}){return n?e===P.release?this.#s.has(n)?P.cleanup:e:(this.#s.
size>=rE&&this.#s.clear(),this.#s.add(n),e):e}#a(e,n){if(e.jobs.push(n),nf(n)&&e.resume?.(),e.running){e.running.timer??=
setTimeout(()=>this.#l(e),Zw);return}(n.priority===P.cleanup&&e.jobs.every(({step:o})=>o.token===n.step.token)||n.priority<
(e.priority??0))&&(e.priority=n.priority,this.#t.move(e,n.priority))}#c(e){this.#o?.set(e.lock,e),this.#u(e)}#l(e){this.#o?.
get(e.lock)===e&&(this.#o.delete(e.lock),e.jobs.length&&this.#c({lock:e.lock,jobs:e.jobs.splice(0)}))}async#u(e){await void 0;
let n=0;for(;e.jobs.length;){let r=performance.now();e.priority=e.jobs.reduce((i,a)=>Math.min(i,a.priority),1/0);try{await this.#t.
run(e,e.priority,()=>this.#d(e))}catch(i){for(let a of e.jobs.splice(0))a.reject(i)}let o=e.jobs[0]?.conflicts,s=performance.
now()-r;o&&o>1&&await sE(e,o,Math.min(s,n)),n=s}this.#l(e)}async#d(e){let{lock:n}=e,r=e.jobs.splice(0);for(let o of r)o.
priority===P.request&&this.#s.delete(o.step.token);e.running={};try{let o=r.map(c=>c.step),s=()=>tf(this.#e,this.#r,n,o,
aE(r)),i=await this.#n.send(s,iE(r)),a=oE(r,i);e.jobs=a.concat(e.jobs)}catch(o){for(let s of r)r.length>1&&Re(o).kind===
"too-large"?this.#u({lock:n,jobs:[s]}):s.reject(o)}finally{clearTimeout(e.running.timer),e.running=void 0}}};function oE(t,e=[]){
let n=[];for(let[r,o]of t.entries()){let s=e[r];if(s){"reply"in s?o.resolve(s.reply):o.reject(s.error);continue}o.conflicts++,
o.conflicts>=30?o.reject(cE()):n.push(o)}return n}var Aa=t=>t.priority===P.renewal,nf=t=>t.priority<=P.release;function sE(t,e,n){
if(t.jobs.some(nf))return Dn(t.jobs.some(Aa)?Math.min(e,6):e);let{began:r,timeout:o}=t.jobs[0];return new Promise(s=>{let i=setTimeout(
s,ba(e,n,r+o-performance.now()));t.resume=()=>s(clearTimeout(i))})}function iE(t){let e=performance.now();return t.reduce(
(n,{began:r,timeout:o})=>Math.max(n,r+o-e),pe)}function aE(t){if(!t[0]?.conflicts)return;let e=performance.now();return t.
some(n=>Aa(n)&&e-n.began>eE)?"preempting":"ordinary"}function cE(){return new w("other callers kept changing the row of \
this lock",{hint:"Spread the callers over more locks. Row level security on the lock table also causes this error"})}function Ds(t,e,n){let r=new Is(t,e);return{...n,redisErrors:!1,connection:e.isBinding?void 0:"pool",sharesProcess:!!e.sharesProcess,
set:(o,s,{px:i},a)=>r.run(o,zm(o,s,i),a),async eval(o,s,i,a){return o!==Fe?r.run(s[0],Xm(o,s,i),a):["0",...await t.list(
Ji(q("scan",i).pattern))].map(l=>`=${l}`)}}}function nI(t,e={}){let n=hm(t);Yo("database",e),ge("database",e,{table:!0,wakeups:!0});let{table:r,wakeups:o}=e;if(o&&n.
dialect==="mysql")throw new TypeError('database(): MySQL has no notifications. Remove "wakeups", and waiters will poll.');
let s={postgres:$m,sqlite:rm,mysql:Sm}[n.dialect](r,n.database);return{...Ds(new Ls(n.query,s),n,{server:"The database",
advice:n.advice??`Check that the database is ${n.dialect==="sqlite"?"available":"running, the URL is correct, and the lo\
cks have their own connections"}`}),...(o??!0)&&n.wakeups&&{wakeups:n.wakeups},async transaction(i,a,c,l){let u=ya(a),d={
...u,guard:s.guard(u),dialect:n.dialect};return Vm(i,d,c,l)},guard:i=>s.guard(ya(i)),schema:s.schema}}var rI=lr("new Poo\
l({ ...pgOptions, connectionString })",{max:2,connectionTimeoutMillis:5e3,idleTimeoutMillis:6e4}),oI=lr("createPool({ ..\
.mysql2Options, uri })",{connectionLimit:2,enableKeepAlive:!0,keepAliveInitialDelay:3e4});function _r(t){let e=t;return e.client??e.s?.client}var G={unauthorized:13,authenticationFailed:18,illegalOperation:20,maxTimeExpired:50,invalidOptions:72,indexOptionsConflict:85,
commandNotSupported:115,documentValidationFailure:121,notImplemented:238,stageNotSupported:304,atlas:8e3,duplicateKey:11e3,
databaseDifferCase:13297,unrecognizedStage:40324},lE=[G.commandNotSupported,G.notImplemented,G.unrecognizedStage],rf='Ch\
oose a different collection with the "collection" option',It=t=>Object(t).code??Object(t).marks?.code,Fn=t=>It(t)===G.unauthorized||
It(t)===G.atlas&&/not allowed to do action|not authorized/.test(C(t));function va(t){let{code:e,name:n,keyPattern:r}=Object(
t),o=C(t);if(Fn(t)){let s="Connect as a user with the readWrite role on this database";return new w(o.replace(/ to execute command.*/s,
" to use the lock collection"),{hint:s,definitive:!0,marks:{code:e}})}return e===G.authenticationFailed||/bad auth/.test(
o)?O(o,'Check the username, the password and "authSource"'):e===G.databaseDifferCase?O(o,"Check the database name"):e===
G.documentValidationFailure?O(o,`The lock collection has a validator. ${rf}`):e===G.duplicateKey&&r&&!("_id"in r)?O(`the\
 lock collection has a unique index on ${Object.keys(r).join(", ")}`,rf):lE.includes(e)||e===G.stageNotSupported&&/not supported/.
test(o)?O(o,"This server lacks a feature that the locks need. Use MongoDB 6.0 or later"):/^Mongo(NotConnected|ClientClosed)Error$/.
test(n)?Z(o,"Close the locks before closing their client"):n==="MongoTopologyClosedError"?Z(o,"Await client.connect() be\
fore using the locks, and close them before the client"):t}var uE=2**31-1,of=new WeakMap;function sf(t,{settled:e,controller:n}){let r=t?.options?.socketTimeoutMS;if(!r)return;let s=(of.
get(t)??Promise.resolve()).then(()=>L(e,Math.min(r,uE))).catch(()=>n.abort());of.set(t,s)}var Ms=1e4,af={readPreference:"primary",raw:!1,fieldsAsRaw:{},promoteValues:!0,promoteLongs:!0,useBigInt64:!1},qs=class{#e;#t;#n=!1;constructor(e){
let{command:n,asPromise:r}=Object(e);if(typeof n!="function"&&typeof r!="function")throw new TypeError('mongodb() expect\
s a Db from the mongodb package, or a Mongoose connection. Give the locks their own client: new MongoClient(url, mongoCl\
ientOptions).db("app"), or await mongoose.createConnection(url, { ...mongoClientOptions, dbName: "app" }).asPromise().');
this.#e=e}async send(e){let n=await this.#r(e).catch(o=>Promise.reject(va(o))),r=!!n?.operationTime;return r?this.#t=!1:
this.#n&&(this.#t=void 0),this.#n=r,n}async isStandalone(){if(this.#t===void 0){let{setName:e,msg:n}=await this.send({hello:1});
this.#t??=!e&&n!=="isdbgrid"}return this.#t}async#r(e){let n=new AbortController,r=this.#o(e,n.signal),o=r.catch(()=>{});
try{await L(o,Ms)}catch(s){throw sf(_r(this.#e),{settled:o,controller:n}),s}return r}async#o(e,n){let r="asPromise"in this.#e?
await mE(this.#e):this.#e,o=dE(r,n)?{...af,signal:n}:af,s=r.client?.options?.directConnection;if("aggregate"in e&&s&&!this.#t){
let i=await r.command({hello:1},o),a='Connect to the whole replica set, without "directConnection"';if(!i?.isWritablePrimary)
throw new w("this server is not the primary",{hint:a})}return r.command(e,o)}};function dE(t,e){return _r(t)?"throwIfAbo\
rted"in e:!1}async function mE(t){if(t.db||await t.asPromise().catch(fE),!t.db)throw new w("Mongoose is not connected",{
hint:"Open the connection that you passed to mongodb(), for example with openUri()"});return t.db}function fE(t){throw va(
t)!==t||Ut(t)?t:new w(C(t),{hint:"Check that it is running and the URL is correct. Mongoose does not retry its first con\
nection, so await connection.asPromise() at startup"})}var pE=[G.illegalOperation,G.invalidOptions,G.maxTimeExpired],Fs=class{#e;#t;#n=0;#r=0;constructor(e){this.#e=e}onConfirmed(e){
e&&!this.#t?.greaterThan(e)&&(this.#t=e)}async readAfter(e){let n=await this.#o();try{return await e(n)}catch(r){if(!n||
!pE.includes(It(r)))throw r;return this.#t=void 0,this.#n++,e(await this.#o())}}async#o(){for(;this.#r<this.#n;){let e=this.#n;
await this.#e().catch(n=>{if(!Fn(n))throw n}),this.#r=Math.max(this.#r,e)}return this.#t}};var $s={$toLong:"$$NOW"},Us={w:"majority",j:!0,wtimeout:Ms},cf={w:1,j:!0},hE=Ms-1e3,Ca={version:-1},lf={time:0,version:0,
reservedAt:0,fence:0,state:{}},yE=15e6,_a=1e3,Hs=class{#e;#t;#n=new Set;#r=new Fs(()=>this.#s("",Ca,{},Us));#o=!0;constructor(e,n){
this.#e=e,this.#t=n}async read(e){let[n]=await this.#i([{$match:{_id:Lr(e)}},{$facet:{found:[{$limit:1}]}},{$set:{now:$s}}]);
return n?(this.#n.has(e)&&await this.#s(e,Ca,{},cf),uf(n.found[0],n.now)):lf}async reserve(e,n){let r=n==="preempting",o={
$gte:[{$abs:{$subtract:[$s,{$abs:"$reservedAt"}]}},1e3]},{value:s}=await this.#e.send({findAndModify:this.#t,query:{_id:Lr(
e),$expr:r?{$or:[o,{$gt:["$reservedAt",0]}]}:o},update:[{$set:{reservedAt:{$multiply:[$s,r?-1:1]}}}],new:!0,writeConcern:{
w:1}});return s?uf(s,ma(s)):void 0}async write(e,{from:n,version:r,expires:o,lives:s,state:i}){if(n===lf)return this.#s(
e,Ca,{},Us);let a=JSON.stringify(i);if(Lr(a).length>yE)throw gE();!n.version&&this.#o&&await this.#a();let c=await this.#e.
isStandalone(),l={key:e,version:r,reservedAt:0,expires:o,lives:new Date(s),state:a},u={version:n.version,reservedAt:n.reservedAt};
c&&this.#n.add(e);let d=await this.#s(e,u,l,c?cf:Us);return this.#n.delete(e),d}async list(e){let n={$eq:[{$indexOfBytes:[
"$key",{$literal:e}]},0]},r=[];for(;;){let o=await this.#i([{$match:{_id:{$gt:Lr(r.at(-1)??"")},$expr:{$and:[{$gte:["$ex\
pires",$s]},n]}}},{$sort:{_id:1}},{$limit:_a},{$project:{_id:0,key:1}}]);if(r.push(...o.map(({key:s})=>s)),o.length<_a)return r}}async#s(e,n,r,o){
try{let{value:s,operationTime:i}=await this.#e.send({findAndModify:this.#t,query:{_id:Lr(e),...n},update:r,upsert:n.version===
0,new:!0,fields:{_id:1},writeConcern:o});return this.#r.onConfirmed(i),s?"written":"conflict"}catch(s){if(Fn(s)&&this.#n.
delete(e),It(s)===G.duplicateKey)return"conflict";throw s}}async#i(e){let{cursor:n}=await this.#r.readAfter(r=>this.#e.send(
{aggregate:this.#t,pipeline:e,cursor:{batchSize:_a+1},readConcern:{level:"majority",...r&&{afterClusterTime:r}},maxTimeMS:hE}));
return n.firstBatch}async#a(){this.#o=!1;let e=[{name:"lives_1",key:{lives:1},expireAfterSeconds:0}];await this.#e.send(
{createIndexes:this.#t,indexes:e,writeConcern:Us}).catch(n=>{this.#o=!Fn(n)&&It(n)!==G.indexOptionsConflict})}},Lr=t=>new TextEncoder().
encode(t);function uf(t,e){let{version:n=0,reservedAt:r=0,state:o="{}"}=t??{};return{time:e*1e3,version:n,reservedAt:r,fence:0,
state:JSON.parse(o)}}function gE(){return new w("the document of this lock would be larger than 15 MB",{hint:"Use a smal\
ler result, or store it elsewhere and return its ID",kind:"too-large",definitive:!0})}var wE=4;function II(t,e={}){let n=new qs(t),o={sharesProcess:!0,connections:Math.min(wE,EE(t))};return{...Ds(new Hs(n,bE(
e)),o,{server:"MongoDB",advice:"Check that it is running, the URL is correct, and a majority of its replica set is up"}),
transaction:df,guard:df}}var DI=Object.freeze({maxPoolSize:2,socketTimeoutMS:1e4,maxIdleTimeMS:6e4});function EE(t){return _r(
t)?.options?.maxPoolSize||1/0}function bE({collection:t=_n,...e}){for(let[n,r]of Object.entries(e)){if(n!=="wakeups")throw new TypeError(
`mongodb() has no option "${n}". Valid options: "collection".`);if(r)throw new TypeError('mongodb() cannot notify waiter\
s, so they poll. Remove "wakeups", or use Redis or PostgreSQL.')}if(typeof t!="string"||!/^(?!system\.)[^$\0.][^$\0]*$/.
test(t))throw new TypeError('mongodb() expects "collection" to be the name of a collection, such as "holdfast_locks".');
return t}function df(){throw new TypeError("MongoDB has no guarded transactions. Check the fencing token in your write i\
nstead: filter on { fence: { $not: { $gt: lease.fence } } } and set fence to lease.fence.")}var $n=class{votes;roundTrip=0;#e=0;#t;constructor(e,n,r,o){let{wait:s,maxRoundTrip:i=1/0}=o,a=r.monotonic(),c=new Promise(
u=>{this.#t=zn(r,s,()=>{this.#e>=n&&u({failure:le(s)})})}),l=u=>(u.failure||(this.roundTrip=r.monotonic()-a,this.roundTrip<=
i&&this.#e++),u);this.votes=e.map(u=>Promise.race([u,c]).then(l))}end(){this.#t?.cancel()}};var js={outcome:"free",left:-1,fence:void 0};async function Dt(t){try{return{answer:await t()}}catch(e){return{failure:k(
e)}}}var kE=10;function ht(t,e,n=1/0){let r=t.monotonic()+n-Math.min(kE,n/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise(
(l,u)=>{if(s=()=>u(new Error("cancelled")),i)return s();let d=a.map(()=>({})),m=a.length,f=()=>{try{let y=c(d,m);if(y==null)
return;l(y)}catch(y){u(y)}m=0},p=Math.max(0,Math.min(e,r-t.monotonic()));o=zn(t,p,()=>{let y=le(p);for(let[g,R]of d.entries())
!R.answer&&!R.failure&&(d[g]={failure:y});m=0,f()});let h=y=>g=>{m&&(d[y]=g,m--,f())};a.forEach((y,g)=>{y.then(h(g))})})}finally{
o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}function v(t,...e){return t.flatMap(({answer:n})=>n&&e.some(r=>r===n.outcome)?
[n]:[])}function ce(t){return t.filter(({failure:e})=>e).length}function qt(t,e){return t.map(({left:r})=>r).sort((r,o)=>o-
r||0)[e-1]??0}function Ce(t){let e=new Map;for(let o of t)e.set(o,(e.get(o)??0)+1);let[[n,r]=[void 0,0]]=[...e].sort(([,
o],[,s])=>s-o);return{value:n,count:r}}var Ws=class{context;servers;majority;timeoutOf;constructor(e,n,r,o){this.context=e,this.servers=n,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,n,r,o,s){let{background:i}=this.context,
a,c;try{return await n(async l=>{a=ht(i,this.timeoutOf(e),l);let u=this.servers.map((d,m)=>Dt(()=>r(d,m)));return s&&(c=
new $n(u,this.majority,i,s(l))),a.decide(c?.votes??u,(d,m)=>{let f=o(d,m);if(!f&&!m)throw this.outage(d);return f&&{verdict:f,
votes:u,seen:d}})})}finally{a?.end(),c?.end()}}outage(e){let{servers:n,majority:r}=this,o=n.flatMap((c,l)=>{let u=e[l]?.
failure;return u?[{...u,text:Wn(u.text),hint:sn(c,u),position:l}]:[]}),s=o.filter(({retryable:c,endsWait:l})=>!c||l),i=s.
filter(({retryable:c})=>!c),a=o.map(({text:c,position:l})=>`[${l}] ${c}`).join("; ");return new x({kind:"quorum",text:`${o.
length} of ${n.length} servers failed: ${a}`,hint:(s[0]??o[0])?.hint??"",refused:!1,retryable:i.length<=n.length-r,endsWait:s.
length>n.length-r,errors:o.map(({text:c,position:l})=>Object.assign(new Error(c),{position:l})),isReleasing:!0,controlFlow:o.
find(({controlFlow:c})=>c)?.controlFlow})}};var SE=100,RE=1/5,TE=4,OE=1/4,xE=400;function mf(t){return Math.max(t*OE,Math.min(xE,t/2))}function Pr(t){return v(t,"bu\
sy").map(({value:e=""})=>_e(e))}function Bs(t){let e=Pr(t);if(Ce(e).count>t.length/2)return!0;let n=ff(t),{count:r}=Ce(e.
filter(o=>n.includes(o)));return r>0&&r+ce(t)>t.length/2}function ff(t){return v(t,"busy").map(({value:n=""})=>n).filter(
Fr).map(_e)}function pf(t,{token:e,settings:n},r){let o=Math.min(SE,n.commandTimeout*RE),s=Math.max(o,2*r),i=ff(t);return Pr(
t).filter(l=>!i.includes(l)).every(l=>e<l)?s:TE*s}var hf=({answer:t,failure:e})=>t?t.outcome==="granted":!e?.refused,yf=({answer:t,failure:e})=>!t&&!e,gf=t=>t.flatMap(({answer:e,
failure:n})=>e?.outcome==="granted"&&!n?[e]:[]);function AE(t,e){let n=t.length-e;return qt(t,n+1)}async function wf(t,e,n,r){
let o;try{return await n(s=>(o=new La(t,e,s),e.waits?o.decide():o.decideWithoutWaiting(s,r)))}catch(s){throw o?.isReleasing?
new x({...k(s),isReleasing:!0}):s}finally{o?.rounds.end()}}var La=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;#s=[];constructor(e,n,r){
let{clock:o}=e.context,{keys:s,settings:i,token:a,wantsTimeLeft:c}=n;this.rounds=ht(o,e.timeoutOf(i),r),this.#e=e,this.#t=
{keys:s,settings:i,token:a},this.#n=c,this.#r=z(o),this.#o=e.servers.map(l=>l.acquire(this.#t,c)),this.#o.forEach((l,u)=>{
vE(e,n,u,l)})}async decide(e=this.#o){let{majority:n}=this.#e,r=await this.#a(e,gf);this.#s=r;let o=gf(r);if(o.length<n)
return this.#u(this.#l(r,o.length));let s={outcome:"granted",left:qt(o,n),fence:void 0,...this.#r};if(!this.#t.settings.
fence)return s;let i=Math.max(...v(r,"granted").map(a=>a.fence));return o.filter(a=>a.fence===i).length>=n?{...s,fence:i}:
this.#c(i)}async decideWithoutWaiting(e,n){let{majority:r,context:o}=this.#e,s=Ye(this.#t.settings);s&&n.add(this.#t.token);
let i=new $n(this.#o,r,o.clock,{wait:mf(e)});try{let a=await this.decide(i.votes);if(a.outcome!=="busy")return a;let c=await this.#i(
i.votes);return Pr(c).some(l=>n.has(l))?{...a,outcome:"spent"}:Bs(c)||v(c,"granted").length===0&&!s?a:{...a,isSplitVote:!0,
pause:pf(c,this.#t,i.roundTrip)}}finally{i.end()}}async#i(e){let n=r=>Bs(r)||!r.some(yf);return n(this.#s)?this.#s:this.
rounds.decide(e,r=>n(r)?r:void 0)}#a(e,n){let{servers:r,majority:o}=this.#e;return this.rounds.decide(e,(s,i)=>{let{length:a}=n(
s);if(a>=o)return s;if(a+i>=o)return;let c=r.length-o-ce(s);return c>=0&&i>c&&!Bs(s)?void 0:s})}async#c(e){let{servers:n,
majority:r,context:o}=this.#e,s=z(o.clock),i=this.#o.map((m,f)=>Dt(async()=>{let{answer:p,failure:h}=await m,y=p?.outcome===
"granted"?await n[f]?.raise(this.#t,e):p;if(h)throw new x(h);return y})),a=m=>v(m,"held").filter(f=>f.fence===e),c=await this.#a(
i,a),l=a(c);if(l.length>=r)return{outcome:"granted",left:qt(l,r),fence:e,...s};let u=this.#l(c,l.length);if(u instanceof
x||u.outcome!=="spent")return this.#u(u);let d=k("the lock expired before the servers agreed on a fencing token");return this.#u(
new x({...d,isReleasing:!0}))}#l(e,n){let{servers:r,majority:o}=this.#e;if(ce(e)>r.length-o)return this.#e.outage(e);let s=v(
e,"busy"),i=e.filter(yf).length,a=Math.max(1,o-n-i),c=this.#n?AE(s,a):-1,l=Ce(Pr(e).map($)).value,u=this.#n&&s.some(d=>d.
left<0);return{outcome:s.length?"busy":"spent",left:c,fence:void 0,owner:l,neverExpires:u,...this.#r}}async#u(e){let n=this.#s,
r=this.#e.timeoutOf(this.#t.settings);this.isReleasing=!0;let o=[],s=0,i=v(n,"spent").length>0;for(let[c,l]of this.#e.servers.
entries()){if(!hf(n[c]??{}))continue;s++;let u=this.#o[c],d=l.cleanUpAfter(u,this.#t,r,hf).then(m=>{s--,i||=m});n[c]?.answer&&
o.push(Dt(()=>d))}if(o.length&&await this.rounds.decide(o,(c,l)=>l?void 0:!0),e instanceof x)throw e;return{...e,isSpent:()=>i||
s>0||e.outcome==="spent"}}};async function vE({servers:t,context:e},n,r,o){let s=t[r],{answer:i,failure:a}=await o;if(!a?.
isOvertaken){if(a&&!i&&!s.isReported){let c=`quorum server [${r}] failed: ${a.text}`,l=M(s,n.keys.name,"get a vote for l\
ock",{...a,kind:"quorum",text:c});ze(e,n,{during:"acquire",error:l,since:n.calledAt})}s.isReported=!i}}var CE="granted",_E=3/5,LE=1/3,Pa=t=>e=>({wait:e*_E,maxRoundTrip:e*LE/t});async function Ef(t,e,n,r){let{servers:o,majority:s,
context:i}=t,{settings:a,token:c}=e,l=z(i.clock),u=(K,$t)=>$t||ce(K)>o.length-s?void 0:K,d=K=>K.query(e),m=r?2:1,{verdict:f}=await t.
decide(a,n,d,u,Pa(m)),p=f.map(({answer:K})=>K?.outcome==="held"?K.value:void 0),h=Ce(p.filter(K=>K!==void 0)),y=h.count>=
s,g=v(f,"free").length>=s,R=p.includes(c);if(g&&!R)return"free";let be=y&&h.value===c;if(r&&!be){if(!await r(n))return R?
CE:"free";if(!y)return"busy"}let Ft=async(K,$t)=>{let Js=f[$t]?.failure;if(Js?.isUnanswered&&h.value&&K.take(e,h.value).
catch(()=>{}),Js)throw new x(Js);let Zs=p[$t],_f=y&&Zs!==h.value;return Zs===void 0||_f?{...js,...l}:K.take(e,Zs)},{verdict:ke}=await t.
decide(a,n,Ft,u);return v(ke,"granted","gone","free").length>=s?"granted":"busy"}function bf(t,e){let{servers:n,majority:r,timeoutOf:o}=t,{clock:s}=t.context;return{quorum:t,servers:n,check({ttl:i,minHold:a,
fair:c,limit:l,steal:u}){if(c)throw new E('A quorum does not support "fair", because independent servers cannot agree on\
 an order. Use a single server.');if(u||Number(l)>1)throw new E(`A quorum does not support ${u?'"steal"':'"limit" or mod\
e: "shared"'}, because independent servers cannot agree on the holders. Use a single server.`);typeof i=="number"&&e&&i>
e&&T(i===a?"minHold":"ttl",i,`at most the quorum's "maxTtl" (${e} ms)`)},recognizesOwnTokens:!0,begin(i){let a=new Set;return{
attempt:c=>wf(t,i,c,a)}},async extend(i,a,c){let{settings:l}=i,u=z(s);function d(h){h.forEach(async(y,g)=>{let{answer:R}=await y;
if(!a||R?.outcome!=="gone"||!R.serverTime)return;let be=Math.floor(Me(a)-fi(s,u)),Ft=R.serverTime+be*1e3;be>0&&await n[g]?.
repair(i,a,Ft,o(l))})}let m=h=>{let y=v(h,"held");if(y.length>=r)return{...y[0],left:qt(y,r),...u};let g=v(h,"forced","b\
usy","gone");return g.length<=n.length-r?void 0:{...v(h,"forced")[0]??v(h,"busy")[0]??g[0],...u}},{verdict:f,votes:p}=await t.
decide(l,c,h=>h.extend(i,a),m);return f.outcome==="held"&&d(p),f},async release(i,a){let c=({failure:h})=>!!h,l=(h,y)=>{
let[g,R]=[v(h,"freed").length,v(h,"gone").length];if(g>=r)return{outcome:"freed"};if(!(g+y>=r)){if(g+R>=r)return{outcome:"\
gone"};if(!(g+R+y+ce(h)>=r))return{outcome:v(h,"forced").length?"forced":"unrecorded"}}},u=h=>h.releaseAndSpend(i),d=i.isForced?
Pa(1):void 0,{verdict:m,votes:f,seen:p}=await t.decide(i.settings,a,u,l,d);for(let[h,y]of n.entries())y.forgetFreed(i.token),
!p[h]?.answer&&y.cleanUpAfter(f[h],i,o(i.settings),c);return m.outcome},async query(i,a,c=!0){let l=z(s),u=(d,m)=>{let f=PE(
d,m,r,c);return f&&{...f,...l}};return(await t.decide(i.settings,a,d=>d.query(i),u)).verdict},force:(i,a,c)=>Ef(t,i,a,c),
async*scan(i,a){let c=[];for(let l of n)try{yield*l.scan(i,a),c.push({})}catch(u){c.push({failure:me(l.transport,Object(
u).cause??u)})}if(ce(c)>=r)throw M(t,i,"list locks with prefix",t.outage(c).failure)}}}function PE(t,e,n,r){let o=v(t,"h\
eld"),{value:s="",count:i}=Ce(o.map(m=>m.value));if(i+e+ce(t)<n)return js;if(i<n)return;let a=o.filter(m=>m.value===s),c=a.
map(m=>m.fence),l=Ce(c),u=l.count<n,d=u&&l.count+e>=n;if(!(r&&d))return{outcome:Fr(s)?"kept":"held",left:qt(a.map(NE),n),
fence:u?void 0:l.value,disputedFences:u?c:[],owner:$(s)}}var NE=({left:t})=>({left:t<0?1/0:t});var Gs=class{until;#e;#t;#n;#r;#o;#s=!0;constructor(e,n,r){this.until=e.background.monotonic()+r.timeout+r.claim.settings.
ttl,this.#e=e,this.#t=n,this.#n=r,this.#r=this.#i()}async#i(){let e=this.#t,{claim:n,timeout:r,isNeeded:o}=this.#n;try{let s=await this.#a(
r);if(this.#s=!1,!o(s))return!1;if(!s.answer&&e.isOverloaded()&&(s=await this.#a(n.settings.ttl)),s.answer)return o(s)&&
await ne(this.#e,n,[e]),!0;e.spend(n.token),e.isOverloaded()||await e.cleanUpAsPending(n)}catch{}return!0}#a(e){return this.#o=
ht(this.#e.background,e),this.#o.decide([this.#n.vote],([n],r)=>r?void 0:n)}settled(){return this.#r}end(){this.#o?.end(),
this.#s&&this.#t.releaseAndSpend(this.#n.claim).catch(()=>{})}};var IE=1e3,DE=64;function Na(t){if(t.size<=IE)return;let[e]=t.keys();t.delete(e)}var qE=t=>t(1/0),Ia=({fence:t,recordTtl:e})=>t?
e:void 0,Ks=class{transport;isReported=!1;#e;runner;#t;#n=new Set;#r=new Set;#o=new Map;#s=new Map;#i=new Set;#a=new WeakMap;#c;#l=0;#u=-1/0;constructor(e,n,r){
this.#t=r,this.transport=e,this.#e=n,this.runner=new nt(e,n.clock,or)}#d(e,{keys:n},r){return this.runner.script(qE,e,[n.
lock,n.record],r)}#m(e,n){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),i=(this.transport.nodes?.()??
[]).length>1;this.#c!==void 0&&this.#c!==r&&!i&&(this.#u=this.#l),this.#c=r,this.#l=s;let a=Math.max(0,Math.min((Number(
o)-1)*1e3,s-this.#u));return a>=n?void 0:{kind:"unavailable",text:`it started ${Math.round(a/1e3)} s ago and may have lo\
st a lock`,hint:`Its vote counts once it has been running for "maxTtl" (${n} ms)`,refused:!1,retryable:!0}}async acquire(e,n){
let{token:r,settings:o}=e,s=this.#t??o.ttl,i={spent:!1};this.#s.set(r,i),Na(this.#s);try{let a=await this.#d("quorum-acq\
uire",e,{token:r,ttl:o.ttl,recordTtl:Ia(o),wantsTimeLeft:n,wantsUptime:s>0});if(a.outcome!=="granted")return{answer:a};if(i.
spent&&!this.#e.closing&&ne(this.#e,e,[this]),o.fence!==!!a.fence)throw X([a.outcome]);let c=this.#m(a.run,s);return c?{
answer:a,failure:c}:{answer:a}}catch(a){return{failure:k(a)}}finally{this.#s.get(r)===i&&this.#s.delete(r)}}extend(e,n){
return this.#d("quorum-extend",e,{token:e.token,ttl:n})}raise(e,n){let{token:r,settings:o}=e,{recordTtl:s}=o;return this.#d(
"quorum-repair",e,{token:r,recordTtl:s,fence:n,ttl:void 0,deadline:void 0})}async repair(e,n,r,o){let{token:s,settings:i,
fence:a=0}=e,{background:c,cleanUps:l,closing:u}=this.#e;if(this.#n.has(s)||u||!e.usable?.())return;let d=ht(c,o),m=Dt(()=>this.#d(
"quorum-repair",e,{token:s,ttl:n,recordTtl:Ia(i),fence:a,deadline:r})),f=d.decide([m],(h,y)=>y?void 0:h).catch(()=>{}),p={
until:c.monotonic()+o,done:f,settled:()=>f,end:d.end};this.#o.set(s,p),l.add(p,c.monotonic()),m.then(({answer:h})=>{let y=this.#n.
has(s)&&this.#o.get(s)!==p;h?.outcome==="held"&&y&&!this.#e.closing&&ne(this.#e,e,[this])}),await f,l.delete(p),this.#o.
get(s)===p&&this.#o.delete(s)}spend(e){let n=this.#s.get(e);n&&(n.spent=!0)}async releaseAndSpend(e){let{token:n,settings:r}=e;
this.spend(n),this.#n.add(n),Na(this.#n);let o=this.#o.get(n);if(o){let{background:a}=this.#e,c=Math.max(1,o.until-a.monotonic());
await j(a,c,()=>o.done).catch(()=>this.#o.delete(n))}let s=e.keepFor?.()??0,i=await this.#d("quorum-release",e,{token:n,
keepFor:s,recordTtl:Ia(r)});return i.outcome==="freed"&&this.#r.add(n),Na(this.#r),this.#r.has(n)&&i.outcome!=="forced"?
{...i,outcome:"freed"}:i}forgetFreed(e){this.#r.delete(e)}async release(e,n){return(await n(()=>this.releaseAndSpend(e))).
outcome}cleanUpAfter(e,n,r,o){let{background:s,cleanUps:i}=this.#e,a=s.monotonic(),c=new Gs(this.#e,this,{vote:e,claim:n,
timeout:r,isNeeded:o});return i.add(c,a),c.settled().then(()=>i.delete(c)),fe(n.settings.waitUntil,c.settled())}isOverloaded(){
let e=this.#e.background.monotonic();for(let n of this.#i)n.until<e&&this.#i.delete(n);return this.#i.size>=DE}async cleanUpAsPending(e){
let n=this.#a.get(e.keys);if(n!==void 0&&!await n){this.releaseAndSpend(e).catch(()=>{});return}let{ttl:o,commandTimeout:s}=e.
settings,i={until:this.#e.background.monotonic()+o+s},a=ne(this.#e,e,[this]);this.#i.add(i),this.#a.set(e.keys,a),await a,
this.#i.delete(i),this.#a.delete(e.keys)}query(e){return this.#d("quorum-query",e,{})}async take(e,n){let{token:r,settings:o}=e,
{ttl:s,recordTtl:i}=o,a=await this.#d("force",e,{token:r,ttl:s,recordTtl:i,expected:n});return a.outcome==="granted"&&this.#n.
has(r)&&!this.#e.closing&&ne(this.#e,e,[this]),a}scan(e,n){return this.runner.scan(e,n)}};function j0(t,e){(!Array.isArray(t)||!t.length)&&Ie("The first argument of quorum()",t,"a non-empty array of adapters");
let n=t.map(qr),r=n.length;if(new Set(n).size<r)throw new E("The same adapter was passed to quorum() twice, so it would \
have two votes. Remove the duplicate.");let o=De(e??{},"options",["quorum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;
(!Number.isInteger(i)||i<s||i>r)&&T("quorum",i,`an integer from ${s} (the majority) to ${r}`);let a=o.timeout===void 0?void 0:
H("timeout",o.timeout,1,1/0),c=o.maxTtl===void 0?void 0:H("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,revision:qe,
open:l=>{ro(l);let u=n.map(d=>new Ks(d,l,c));return bf(new Ws(l,u,i,a),c)}}}var Mt=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,n){super(`Another caller failed\
 to compute ${JSON.stringify(e)}.`,n),this.lockName=e}static[Symbol.hasInstance](e){return Object(e).name==="SingleFligh\
tError"&&Object(e).code==="FAILED"}};var Qs=class{sharesFailures;longestPause;endsAtFirstFence;resultsAfter;failuresAfter;callsAtLastRead;callsAtLastBusy;#e;constructor({
sharesFailures:e,longestPause:n,endsAtFirstFence:r,resultsAfter:o,calls:s}){this.sharesFailures=e,this.longestPause=n,this.
endsAtFirstFence=r,this.resultsAfter=o,this.failuresAfter=o===0?void 0:o,this.#e=s}onRequest(){this.callsAtLastRead=this.#e()}onBusy(){
this.callsAtLastBusy=this.callsAtLastRead}onFence(e){this.failuresAfter??=e,this.resultsAfter??=e}};var ME={...rr,...Pi};function Vs({transport:t,clock:e}){return new nt(t,e,ME)}function Nr(t){return{...t,outcome:"served"}}var FE=2,Ys=class{#e;#t;#n;#r;#o;#s=!1;#i=!1;#a=0;#c;constructor(e,n,r){this.#r=
e,this.#e=n,this.#t=Vs(n.runner),this.#n=r}get tag(){return this.#e.tag&&":0"}get longestPause(){return this.#c?.longestPause??
1/0}#l=e=>{this.#c&&e===Jt||(e&&this.#a++,this.#s=!0,this.#i=!1,this.#r.wake())};leave(){return this.#o?.delete(this.#l),
this.#o=void 0,this.#c?.leave?.()}async attempt(e){if(!this.#c||this.#s)return this.#u(e);let n=await this.#c.attempt(e);
if(n.outcome!=="granted")return n;let r=await this.#u(e);return r.outcome==="busy"?{...r,outcome:"spent"}:r}async#u(e){let n=this.#r,
{keys:r,settings:o,token:s,wantsTimeLeft:i,waits:a}=n,{sharesFailures:c,resultsAfter:l,failuresAfter:u}=this.#n;a&&this.
tag&&o.fair!==!1&&(this.#o??=this.#e.channels.listen(Xr(r.lock),this.#l)),this.#s=!1,this.#n.onRequest();let d=await this.#t.
script(e,"flight-acquire",Yr(r),{token:s,ttl:o.ttl,recordTtl:o.recordTtl,wantsTimeLeft:i,resultsAfter:l,failuresAfter:c?
u:void 0}),{outcome:m,fence:f}=d;if(m==="kept"&&this.#i&&this.#o?.resubscribe(n),this.#i=!1,m==="kept"||m==="failed")return Nr(
d);if(m==="granted"&&!f)throw X([m]);return m==="granted"||m==="spent"?{...d,outcome:m}:this.#d(d,{wantsTimeLeft:i})}#d(e,{
wantsTimeLeft:n}){let r=this.#n;if(r.onBusy(),r.onFence(e.fence??0),r.endsAtFirstFence)return Nr(e);let o=e.outcome==="f\
lying";o&&this.#m&&(this.#c??=this.#e.begin(this.#r)),this.#c&&this.#r.wake();let s={...e,outcome:"busy",neverExpires:n&&
e.left<0};return o&&(s.pause=this.#f()),s}get#m(){let{sharesProcess:e,wakeups:n}=this.#e.transport,r=!e&&!n?.independent;
return!!this.#o&&(r||this.#a>=FE)}#f(){let e=this.#o;if(e?.subscribe(this.#r),!!e?.isSubscribed)return this.#i=!this.#s&&
!this.#c,Math.min(e.heartbeat,this.#n.longestPause)}};var $E=t=>t(1/0),UE={replies:{outcomes:["free"]}},Xs=class{#e;#t;#n;constructor(e,n){this.#e=e,this.#t=e.quorum,this.#n=
n}begin(e){let n=this.#e.begin(e);return{attempt:r=>this.#r(e,n,r)}}async#r(e,n,r){let{context:o}=this.#t,{keys:s,settings:i,
token:a}=e,c=this.#n;c.onRequest();let l=await(c.resultsAfter===void 0?this.#s(e,r):this.#i(e,r)).catch(()=>{});if(l)return l;
let u=await n.attempt(r);if(u.outcome==="busy"&&c.onBusy(),u.outcome!=="granted"||c.resultsAfter===void 0)return u;let d;
try{d=await this.#i(e,r)}catch(m){throw ne(o,{keys:s,settings:i,token:a}),new x({...k(m),isReleasing:!0})}return!d||d.result===
void 0&&c.callsAtLastBusy===void 0?u:(ne(o,{keys:s,settings:i,token:a}),d)}#o({runner:e},n,{keys:r},o,s){return Vs(e).script(
$E,n,Yr(r),o,s)}async#s(e,n){let{majority:r}=this.#t,o=a=>this.#o(a,"flight-query",e,{wantsFence:!0},UE),s=a=>{let c=a.flatMap(
({answer:l})=>l?.fence??[]);return c.length<r?void 0:{lastFence:Math.max(...c)}},{lastFence:i}=(await this.#t.decide(e.settings,
n,o,s)).verdict;this.#n.onFence(i)}async#i(e,n){let{servers:r,majority:o}=this.#t,s=d=>this.#o(d,"flight-query",e,{wantsFence:!1}),
i=(d,m)=>{let f=d.flatMap(({answer:g})=>g?.fence?[g]:[]),p=({fence:g})=>f.filter(R=>R.fence===g).length,[h]=f.sort((g,R)=>p(
R)-p(g)),y=h?p(h):0;if(y>=o)return{found:h};if(!(y+m>=o)){if(ce(d)>r.length-o)throw this.#t.outage(d);return{}}},{found:a}=(await this.#t.
decide(e.settings,n,s,i)).verdict,c=this.#n,l=a?.fence??0;if(a?.outcome==="kept"&&l>(c.resultsAfter??0))return Nr(a);let u=c.
sharesFailures&&l>(c.failuresAfter??1/0);return c.onFence(l),a?.outcome==="failed"&&u?Nr(a):void 0}async publish(e,{value:n,
ttl:r},o){let{servers:s,majority:i}=this.#t,a={token:e.token,resultTtl:r,result:n},c=l=>this.#o(l,"flight-store",e,a).catch(
u=>{throw jr(k(u),n)});await this.#t.decide(e.settings,o,c,l=>{let u=v(l,"held").length>=i,d=v(l,"gone").length>s.length-
i;return u||d?l:void 0})}};var HE=1e3;function Ma({began:t,settings:e}){return t+e.wait-Math.min(HE,e.wait/4)}var Da=class{leader;retrying=new Set;failing=new Set;waitersLike(e){
return e.sharesFailures?this.failing:this.retrying}share(e){if(!e)return;let n="text"in e||e.isOutage;for(let r of n?[this.
retrying,this.failing]:[this.failing]){for(let o of r)o(e);r.clear()}}},kf=new WeakMap;function Sf(t){let e=kf.get(t)??new qa(
t);return kf.set(t,e),e}var qa=class{calls=0;#e;#t=new Map;constructor(e){this.#e=e}async joinOrLead(e,n,r){let o=Ma(n);
for(await void 0;;){let s=this.#t.get(e)??new Da;this.#t.set(e,s);try{if(this.#e.closing)throw ie();let i=o-this.#e.clock.
monotonic(),{leader:a}=s;if(!a)return this.#n(e,s,n,r);if(i<=0)return r();let c=await WE(this.#e,n.settings,i,s.waitersLike(
n));n.sawHolder(s.leader?.holder??a.holder);let l=jE(n,c);if(l)return l}catch(i){throw this.#r(e),i}}}async#n(e,n,r,o){let s=!0,
i=l=>{if(!s)return;s=!1,n.leader=void 0,n.share(l);let u=this.#t.get(e)??n;if(this.#t.set(e,u),u!==n)for(let d of[...n.retrying,
...n.failing])d(void 0);this.#r(e)},a=()=>{s&&this.#t.get(e)===n&&this.#t.delete(e)};n.leader=r;let c;try{return c=await o(
{resign:i,stopAdmitting:a}),c}finally{i(c)}}#r(e){let n=this.#t.get(e);if(!n||n.leader)return;let[r]=n.retrying.size?n.retrying:
n.failing;r?r(void 0):this.#t.delete(e)}};function jE(t,e){if(e&&!(t.number>(e.lastCallServed??1/0))){if("text"in e)return{
text:e.text,fence:e.fence};if("thrown"in e&&e.isOutage)return{thrown:e.thrown};if("thrown"in e&&t.sharesFailures)return{
thrown:t.errorFor(e.thrown)}}}async function WE(t,{signal:e},n,r){let o=()=>{},s=new Promise(a=>{o=a});r.add(o);let{clock:i}=t;
try{return await et(t,e,i.monotonic()+n,a=>j(i,n,()=>s,a).catch(()=>{}))}finally{r.delete(o)}}var BE=5e3,GE=1,zs=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,n,r,o){let{store:s,
clock:i}=e,{quorum:a}=s;this.#e=e,this.#t=n,this.#n=o,this.#r=Sf(e),this.#o=new Ot(e,r),this.#s=a?s:void 0,this.#i=o.share??
(a?.servers??[s]).every(({transport:c})=>c?.sharesProcess),this.settings=r,this.began=i.monotonic(),this.number=++this.#r.
calls}get holder(){return this.#a?.holder}sawHolder(e){e&&(this.#a={holder:e})}get sharesFailures(){return this.#n.sharesFailures}errorFor(e){
return e instanceof Mt?e:new Mt(this.#t.name,{cause:e})}async run(e){let{decode:n,accept:r,fresh:o}=this.#n,s=o?void 0:0;
for(;;){let i=await this.#l(e,s);if("thrown"in i)throw i.thrown;if("result"in i)return i.result;if("text"in i){let a=await n(
i.text);if(await r(a))return a}this.#c&&this.sawHolder(this.holder??{}),s=i.fence}}get#c(){return this.settings.wait>0&&
this.#e.clock.monotonic()>Ma(this)}#l(e,n){let r=o=>this.#u(e,n,o);return!this.#i||n===void 0?r():this.#r.joinOrLead(`${n}\
 ${this.settings.maxOutage} ${this.#t.lock}`,this,r)}async#u(e,n,r){let o=this.#d(n),s=this.#s&&new Xs(this.#s,o),i=this.#m(
o,s);this.#a=i;let a;try{a=await an(i)}catch(h){if(i.outage.hasReachedLimit)return{thrown:h,isOutage:!0};throw h}if(a.outcome===
"served")return this.#f(a,o);let c=ae.granted(this.#e,i,a);this.sawHolder({owner:this.settings.owner}),c.signal().addEventListener(
"abort",()=>r?.resign());let u=n!==0?{ttl:GE,value:Kc(a.fence)}:void 0,{outcome:d,stored:m}=await this.#p(e,c,u,r);d.lastCallServed=
this.#r.calls;let f=()=>c.signal().aborted?void 0:m;s?await this.#h(s,c,f()):c.result=f;let p=await c.releaseQuietly();if(p&&
"text"in d)throw ho(p,d.result);return s||(this.isUnconfirmed=!c.isFreed),d}#d(e){let{sharesFailures:n,pause:r}=this.#n,
s=this.#i&&!this.#s&&this.settings.wait>0&&e===void 0;return new Qs({sharesFailures:n,longestPause:r,endsAtFirstFence:s,
resultsAfter:e,calls:()=>this.#r.calls})}#m(e,n){let{store:r,clock:o}=this.#e,s=c=>Math.min(to(c,this.settings,o),e.longestPause),
i={begin:c=>new Ys(c,r,e)},a={calledAt:this.began,holder:this.holder,outageLimit:this.#o,store:n??i,rejectsFair:!0};return new Ze(
this.#e,this.#t,{...this.settings,retry:s},a)}#f(e,n){let r=e.fence;return e.result!==void 0?{text:e.result,fence:r,lastCallServed:n.
callsAtLastRead}:n.endsAtFirstFence?{fence:r}:{thrown:new Mt(this.#t.name),lastCallServed:n.callsAtLastBusy}}async#p(e,n,r,o){
let{encode:s,decode:i,ttlOf:a,sharesFailures:c}=this.#n,l=n.fence,u=m=>Tf(n,M(this.#e.store,this.#t.name,"store the resu\
lt of",m)),d=xt(n);n.onEnd=()=>o?.stopAdmitting();try{let m=await e(d),f=await s(m);Pe(f,1/0)||Ie('The result of "encode\
"',f&&Object(f),"a well-formed string");let p={text:f,fence:l,result:await i(f)},h=a(m);return h===0?{outcome:p,stored:r}:
{outcome:p,stored:{ttl:h,value:Bc(l,f),refused:u,instead:r}}}catch(m){return{outcome:{thrown:yo(m,n.signal())},stored:c?
{ttl:BE,value:Gc(l),refused:u}:void 0}}finally{n.onEnd=void 0}}async#h(e,n,r){if(!r)return;let{store:o,clock:s}=this.#e,
{commandTimeout:i}=this.settings,a=s.monotonic()+Math.min(n.left()/2,i);try{await ye({store:o,clock:s,name:this.#t.name,
commandTimeout:i,until:a},"store the result of",c=>e.publish(n,r,c))}catch(c){Tf(n,c),this.isUnconfirmed=!0,await this.#h(
e,n,r.instead)}}};function Tf(t,e){t.emit({type:"failed",during:"release",error:e})}var xf=["keep","encode","decode","onFailure","fresh","accept","share"],Ir=30*864e5,Of=1e3,KE=t=>t===void 0?"":JSON.stringify(
t),QE=t=>t===""?void 0:JSON.parse(t);function Af(t){let{keep:e,encode:n=KE,decode:r=QE,onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,
share:a,...c}=t??{};o!=="retry"&&o!=="fail"&&T("onFailure",o,'"retry" or "fail"');for(let[f,p]of Object.entries({encode:n,
decode:r,accept:i}))typeof p!="function"&&T(f,p,"a function");for(let[f,p]of Object.entries({fresh:s,share:a??!0}))typeof p!=
"boolean"&&T(f,p,"a boolean");VE(c);let l=o==="fail",u=typeof e=="function"?void 0:XE(e),d=Math.min(u===void 0?Of:(u||Ir)/
2,l?Of:Ir);return{encode:n,decode:r,accept:i,fresh:s,share:a,sharesFailures:l,ttlOf:f=>u??YE(e(f)),pause:d}}function VE({
fence:t,fair:e}){if(t===!1)throw new E("singleFlight does not support fence: false, because it orders results by fencing\
 token.");if(e===!0)throw new E("singleFlight does not support fair: true. All waiters get the same result, so remove th\
e option.")}function YE(t){if(Number.parseFloat(`${t}`)<0)return 0;let e=typeof t=="string"?Qe(t):t;return typeof e=="nu\
mber"&&e>Ir?Ir:H("keep",Number.isFinite(e)?Math.floor(e):t,0,1/0)}function XE(t){if(t===void 0)throw new E('"keep" is re\
quired: how long to cache the result, such as "5m" (at most 30 days).');return tn("keep",t),H("keep",t,0,Ir)}var zE='Every caller gets the result. To skip the work instead, use request() with "skipIfHeld".';async function HD(t,e,n,r){
return Jr("singleFlight",n,["skipIfHeld","ifAvailable"],zE),await vf(t,e,n,r).result}async function jD(t,e,n){let r={keep:0,
encode:()=>"",decode:()=>{},accept:()=>!0,onFailure:"retry"},{call:o,result:s,store:i}=vf(t,e,{...n,...r,fresh:!0,share:!1},
()=>{});if(await s,!o.isUnconfirmed)return;let a=k("the release was not confirmed");throw M(i,e,"delete the result of",{
...a,hint:"Call deleteResult again"})}function vf(t,e,n,r){let{context:o,settingsFor:s,keysFor:i,watch:a}=pc(t,"singleFl\
ight");if(typeof n=="function")throw new E('Options with "keep" go before the callback: singleFlight(locks, name, { keep\
: "5m" }, compute).');typeof r!="function"&&T("compute",r,"a function");let c=Af(n),l=s({...n,fence:!0},{renews:!0,extraOptions:xf});
if(l.limit>1||l.steal)throw new E('singleFlight does not support "limit", "mode" or "steal", because one caller computes\
 the result for all.');let u=new zs(o,i(e),l,c),d=a?a(e,r,m=>u.run(m),"served",l):u.run(r);return{call:u,result:fe(l.waitUntil,
d),store:o.store}}export{Un as LockBackendError,Hn as LockClosedError,Se as LockError,gt as LockLostError,E as LockOptionsError,yt as LockTimeoutError,
o_ as LocksObject,Mt as SingleFlightError,AA as clientOptions,Yh as createLocks,nI as database,jD as deleteResult,s_ as durableObject,
xA as ioredis,Dr as isLockError,SC as memory,DI as mongoClientOptions,II as mongodb,oI as mysql2Options,rI as pgOptions,
j0 as quorum,HD as singleFlight,hv as upstash};
